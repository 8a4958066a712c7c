# docker compose up                                                    a demo cluster with Prometheus, alerts and Grafana
# PROMETHEUS_URL=http://… docker compose --profile real up             the same on top of your own Prometheus
# Then open http://127.0.0.1:3000/ (Grafana). Every port is on loopback only. docs/reference/demo.md has more.
name: evictrank

x-service: &service
  build:
    context: .
    target: evictrank
  image: evictrank:0.20.0
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ports: ["127.0.0.1:${WEB_UI_PORT:-9896}:9896"]
  healthcheck:
    test:
      - CMD
      - /nodejs/bin/node
      - -e
      - "fetch('http://127.0.0.1:9896/-/ready').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"
    interval: 10s
    timeout: 5s
    start_period: 60s

x-demo: &demo
  profiles: [demo]
  build:
    context: .
    target: demo
  image: evictrank-demo:0.20.0
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-prometheus: &prometheus
  image: prom/prometheus:v3.5.0
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
  healthcheck:
    test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:9090/-/ready"]
    interval: 5s
    timeout: 5s
    start_period: 60s

services:
  prometheus:
    <<: *prometheus
    profiles: [demo]
    # The last two keep the demo's week in memory, because it is written series by series (demo/prometheus-server.ts).
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=62d
      - --web.enable-remote-write-receiver
      - --storage.tsdb.min-block-duration=31d
      - --storage.tsdb.max-block-duration=31d
    volumes:
      - ./deploy/compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro,z
      - ./deploy/compose/demo.rules.yaml:/etc/prometheus/rules/evictrank.rules.yaml:ro,z
      - ./alerts/recording.rules.yaml:/etc/prometheus/rules/recording.rules.yaml:ro,z
      - demo-prometheus:/prometheus

  seeder:
    <<: *demo
    command: ["--url=http://prometheus:9090"]
    restart: on-failure:3
    depends_on:
      prometheus:
        condition: service_healthy

  # Continues after the seeder. Without it, all series would be stale after five minutes.
  live-writer:
    <<: *demo
    # Two builds that export the same tag at once can fail.
    image: evictrank-live-writer:0.20.0
    command: ["--url=http://prometheus:9090", --follow]
    restart: unless-stopped
    depends_on:
      seeder:
        condition: service_completed_successfully

  evictrank:
    <<: *service
    profiles: [demo]
    command:
      - serve
      - --prometheus.url=http://prometheus:9090
      - --web.listen-address=:9896
      - --web.check-hosts
      - --web.external-url=http://evictrank:9896
      - --refresh.interval=15s
      - --team-label=team
      - --priority-classes=business-critical=100000,interactive=1000,node-agents=500,standard=100,batch-low=-100,preemptible=-1000
    depends_on:
      seeder:
        condition: service_completed_successfully

  # Ends once Prometheus has scraped evictrank's ratios, plan and pools.
  first-data:
    <<: *demo
    image: evictrank-first-data:0.20.0
    command: ["--url=http://prometheus:9090", --wait]
    depends_on:
      evictrank:
        condition: service_started

  # The same two services for the Prometheus at PROMETHEUS_URL, with the same names on the network.
  prometheus-real:
    <<: *prometheus
    profiles: [real]
    # Compose copies the config into the container, and refuses to if that is read-only.
    read_only: false
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
    configs:
      - source: prometheus-real
        target: /etc/prometheus/prometheus.yml
    volumes:
      - ./alerts/evictrank.rules.yaml:/etc/prometheus/rules/evictrank.rules.yaml:ro,z
      - ./alerts/recording.rules.yaml:/etc/prometheus/rules/recording.rules.yaml:ro,z
      - real-prometheus:/prometheus
    extra_hosts: ["host.docker.internal:host-gateway"]
    networks:
      default:
        aliases: [prometheus]

  evictrank-real:
    <<: *service
    profiles: [real]
    command:
      - serve
      - --web.listen-address=:9896
      - --web.check-hosts
      - --web.external-url=http://evictrank:9896
    environment:
      EVICTRANK_PROMETHEUS_URL: "${PROMETHEUS_URL:-}"
      EVICTRANK_PRIORITY_CLASSES: "${EVICTRANK_PRIORITY_CLASSES:-}"
    extra_hosts: ["host.docker.internal:host-gateway"]
    networks:
      default:
        aliases: [evictrank]

  alertmanager:
    image: prom/alertmanager:v0.28.1
    command:
      - --config.file=/etc/alertmanager/alertmanager.yml
      - --storage.path=/alertmanager
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ports: ["127.0.0.1:${ALERTMANAGER_PORT:-9093}:9093"]
    volumes:
      - ./deploy/compose/alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro,z
      - alertmanager:/alertmanager
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:9093/-/ready"]
      interval: 10s
      timeout: 5s

  grafana:
    image: grafana/grafana:13.2.3
    restart: unless-stopped
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ports: ["127.0.0.1:${GRAFANA_PORT:-3000}:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      # Logins are off, because the default password is well known.
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      # Otherwise Grafana updates its Prometheus plugin as it starts, although the image is pinned.
      GF_PLUGINS_PREINSTALL_AUTO_UPDATE: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/evictrank/dashboards/workloads.json
    volumes:
      - ./deploy/compose/grafana/provisioning:/etc/grafana/provisioning:ro,z
      - ./dashboards:/etc/evictrank/dashboards:ro,z
      - grafana:/var/lib/grafana
    # A dashboard that opens without data stays empty until its next refresh. Each profile has only one of these services.
    depends_on:
      first-data:
        condition: service_completed_successfully
        required: false
      evictrank-real:
        condition: service_healthy
        required: false
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:3000/api/health"]
      interval: 10s
      timeout: 5s
      start_period: 60s

configs:
  prometheus-real:
    content: |
      global:
        scrape_interval: 15s
        evaluation_interval: 1m
      rule_files: [/etc/prometheus/rules/*.yaml]
      alerting:
        alertmanagers:
          - static_configs:
              - targets: ["alertmanager:9093"]
      scrape_configs:
        - job_name: evictrank
          honor_labels: true
          static_configs:
            - targets: ["evictrank:9896"]
      # Gives rules and dashboards the series of kube-state-metrics and the kubelets.
      remote_read:
        - url: ${PROMETHEUS_URL:-http://PROMETHEUS_URL-is-not-set}/api/v1/read
          read_recent: true

volumes:
  demo-prometheus:
  real-prometheus:
  alertmanager:
  grafana:
