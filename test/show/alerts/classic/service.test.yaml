# Alerts about the service itself. Gone means here that the replica, or the node it reports on, is gone.
rule_files: [../../../../alerts/classic/evictrank.rules.yaml]
evaluation_interval: 1m
tests:
  - name: "EvictrankAbsent: fires, just before, gone"
    interval: 1m
    input_series:
      # The only node that ran it is gone after 20 minutes, and another one starts it at minute 40.
      - series: 'evictrank_build_info{version="0.1.0",instance="a:8080",job="evictrank"}'
        values: "1x19 stale"
      - series: 'evictrank_build_info{version="0.1.0",instance="new:8080",job="evictrank"}'
        values: "_x40 1x40"
    alert_rule_test:
      - eval_time: 19m
        alertname: EvictrankAbsent
        exp_alerts: []
      - eval_time: 29m
        alertname: EvictrankAbsent
        exp_alerts: []
      - eval_time: 30m
        alertname: EvictrankAbsent
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: &text1
              summary: "evictrank is not being scraped, so evictions are not predicted."
              description: "Prometheus has no sample of evictrank: it is down, or no scrape job reaches it. Check its pod with `kubectl get pods --all-namespaces --selector app.kubernetes.io/name=evictrank` and its target on the page /targets of Prometheus."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankabsent"
      - eval_time: 44m
        alertname: EvictrankAbsent
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: *text1
      - eval_time: 46m
        alertname: EvictrankAbsent
        exp_alerts: []
  - name: "EvictrankAbsent: just below"
    interval: 1m
    input_series:
      # Back in the minute in which the alert would be due.
      - series: 'evictrank_build_info{version="0.1.0",instance="a:8080",job="evictrank"}'
        values: "1x19 stale _x9 1x60"
    alert_rule_test:
      - eval_time: 29m
        alertname: EvictrankAbsent
        exp_alerts: []
      - eval_time: 30m
        alertname: EvictrankAbsent
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankAbsent
        exp_alerts: []
  - name: "EvictrankAbsent: duplicate series"
    interval: 1m
    input_series:
      # Two replicas stop together; one of two scrape jobs going away is nothing.
      - series: 'evictrank_build_info{version="0.1.0",cluster="c1",instance="a:8080",job="evictrank"}'
        values: "1x19 stale"
      - series: 'evictrank_build_info{version="0.1.0",cluster="c1",instance="b:8080",job="evictrank"}'
        values: "1x19 stale"
      - series: 'evictrank_build_info{version="0.1.0",cluster="c1",instance="a:8080",job="pods"}'
        values: "1x9 stale"
    alert_rule_test:
      - eval_time: 19m
        alertname: EvictrankAbsent
        exp_alerts: []
      - eval_time: 29m
        alertname: EvictrankAbsent
        exp_alerts: []
      - eval_time: 30m
        alertname: EvictrankAbsent
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: *text1
  - name: "EvictrankAbsent: restart"
    interval: 1m
    input_series:
      # Another version takes over at once.
      - series: 'evictrank_build_info{version="0.1.0",instance="old:8080",job="evictrank"}'
        values: "1x19 stale"
      - series: 'evictrank_build_info{version="0.2.0",instance="new:8080",job="evictrank"}'
        values: "_x20 1x60"
    alert_rule_test:
      - eval_time: 31m
        alertname: EvictrankAbsent
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankAbsent
        exp_alerts: []
  - name: "EvictrankStale: fires, just before, gone"
    interval: 1m
    input_series:
      # The last refresh was at second 0: too old after minute 15, due five minutes later.
      - series: 'evictrank_last_refresh_timestamp_seconds{instance="a:8080",job="evictrank"}'
        values: "0x40 stale"
    alert_rule_test:
      - eval_time: 20m
        alertname: EvictrankStale
        exp_alerts: []
      - eval_time: 21m
        alertname: EvictrankStale
        exp_alerts:
          - exp_labels: { severity: warning, instance: "a:8080" }
            exp_annotations:
              summary: "evictrank serves old data."
              description: "evictrank at a:8080 serves data that are 21m 0s old. Its log names the reason; `evictrank check` asks the query backend for every input."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankstale"
      - eval_time: 45m
        alertname: EvictrankStale
        exp_alerts:
          - exp_labels: { severity: warning, instance: "a:8080" }
            exp_annotations:
              summary: "evictrank serves old data."
              description: "evictrank at a:8080 serves data that are 40m 0s old. Its log names the reason; `evictrank check` asks the query backend for every input."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankstale"
      - eval_time: 47m
        alertname: EvictrankStale
        exp_alerts: []
  - name: "EvictrankStale: just below"
    interval: 1m
    input_series:
      # Always 15 minutes behind.
      - series: 'evictrank_last_refresh_timestamp_seconds{instance="a:8080",job="evictrank"}'
        values: "0x15 60+60x60"
    alert_rule_test:
      - eval_time: 15m
        alertname: EvictrankStale
        exp_alerts: []
      - eval_time: 20m
        alertname: EvictrankStale
        exp_alerts: []
      - eval_time: 21m
        alertname: EvictrankStale
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankStale
        exp_alerts: []
  - name: "EvictrankStale: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      # Two scrape jobs for one replica.
      - series: 'evictrank_last_refresh_timestamp_seconds{cluster="c1",instance="a:8080",job="evictrank"}'
        values: "0x40"
      - series: 'evictrank_last_refresh_timestamp_seconds{cluster="c1",instance="a:8080",job="pods"}'
        values: "0x40"
      # A restart that does not help: two scrapes are lost.
      - series: 'evictrank_last_refresh_timestamp_seconds{cluster="c2",instance="a:8080",job="evictrank"}'
        values: "0x16 _x2 0x30"
      # The other replica is fresh, and so is the new one.
      - series: 'evictrank_last_refresh_timestamp_seconds{cluster="c2",instance="b:8080",job="evictrank"}'
        values: "0+60x60"
      - series: 'evictrank_last_refresh_timestamp_seconds{cluster="c3",instance="old:8080",job="evictrank"}'
        values: "0x16 stale"
      - series: 'evictrank_last_refresh_timestamp_seconds{cluster="c3",instance="new:8080",job="evictrank"}'
        values: "_x16 960+60x40"
    alert_rule_test:
      - eval_time: 20m
        alertname: EvictrankStale
        exp_alerts: []
      - eval_time: 21m
        alertname: EvictrankStale
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, instance: "a:8080" }
            exp_annotations:
              summary: "evictrank serves old data."
              description: "evictrank at a:8080 of cluster c1 serves data that are 21m 0s old. Its log names the reason; `evictrank check` asks the query backend for every input."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankstale"
          - exp_labels: { severity: warning, cluster: c2, instance: "a:8080" }
            exp_annotations:
              summary: "evictrank serves old data."
              description: "evictrank at a:8080 of cluster c2 serves data that are 21m 0s old. Its log names the reason; `evictrank check` asks the query backend for every input."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankstale"
  - name: "EvictrankSourceDown: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_source_up{instance="a:8080",job="evictrank"}'
        values: "0x40 stale"
    alert_rule_test:
      - eval_time: 9m
        alertname: EvictrankSourceDown
        exp_alerts: []
      - eval_time: 10m
        alertname: EvictrankSourceDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: "a:8080" }
            exp_annotations: &text2
              summary: "evictrank gets no answer from its query backend."
              description: "evictrank at a:8080 got no data from its query backend at the last refresh. Check the backend and its limits; `evictrank check` shows which query fails and why."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranksourcedown"
      - eval_time: 45m
        alertname: EvictrankSourceDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: "a:8080" }
            exp_annotations: *text2
      - eval_time: 47m
        alertname: EvictrankSourceDown
        exp_alerts: []
  - name: "EvictrankSourceDown: just below"
    interval: 1m
    input_series:
      - series: 'evictrank_source_up{instance="a:8080",job="evictrank"}'
        values: "1x80"
    alert_rule_test:
      - eval_time: 80m
        alertname: EvictrankSourceDown
        exp_alerts: []
  - name: "EvictrankSourceDown: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      # Two scrape jobs for one replica.
      - series: 'evictrank_source_up{cluster="c1",instance="a:8080",job="evictrank"}'
        values: "0x40"
      - series: 'evictrank_source_up{cluster="c1",instance="a:8080",job="pods"}'
        values: "0x40"
      # A container restart loses two scrapes, not the address.
      - series: 'evictrank_source_up{cluster="c2",instance="a:8080",job="evictrank"}'
        values: "0x2 _x2 0x40"
      # Well.
      - series: 'evictrank_source_up{cluster="c3",instance="a:8080",job="evictrank"}'
        values: "1x40"
    alert_rule_test:
      - eval_time: 9m
        alertname: EvictrankSourceDown
        exp_alerts: []
      - eval_time: 10m
        alertname: EvictrankSourceDown
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, instance: "a:8080" }
            exp_annotations:
              summary: "evictrank gets no answer from its query backend."
              description: "evictrank at a:8080 of cluster c1 got no data from its query backend at the last refresh. Check the backend and its limits; `evictrank check` shows which query fails and why."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranksourcedown"
          - exp_labels: { severity: warning, cluster: c2, instance: "a:8080" }
            exp_annotations:
              summary: "evictrank gets no answer from its query backend."
              description: "evictrank at a:8080 of cluster c2 got no data from its query backend at the last refresh. Check the backend and its limits; `evictrank check` shows which query fails and why."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranksourcedown"
  - name: "EvictrankInputsIncomplete: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_input_problems{kind="missing_input",instance="a:8080",job="evictrank"}'
        values: "3x90 stale"
    alert_rule_test:
      - eval_time: 59m
        alertname: EvictrankInputsIncomplete
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankInputsIncomplete
        exp_alerts:
          - exp_labels: { severity: info, instance: "a:8080", kind: "missing_input" }
            exp_annotations: &text3
              summary: "Inputs of evictrank are missing or odd, so some ranks may be wrong."
              description: "evictrank at a:8080 found 3 problems of kind missing_input in its inputs. `evictrank check` names each, what it makes wrong, and the setting that repairs it."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankinputsincomplete"
      - eval_time: 105m
        alertname: EvictrankInputsIncomplete
        exp_alerts:
          - exp_labels: { severity: info, instance: "a:8080", kind: "missing_input" }
            exp_annotations: *text3
      - eval_time: 107m
        alertname: EvictrankInputsIncomplete
        exp_alerts: []
  - name: "EvictrankInputsIncomplete: just below"
    interval: 1m
    input_series:
      - series: 'evictrank_input_problems{kind="missing_input",instance="a:8080",job="evictrank"}'
        values: "0x180"
    alert_rule_test:
      - eval_time: 180m
        alertname: EvictrankInputsIncomplete
        exp_alerts: []
  - name: "EvictrankInputsIncomplete: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      # Two scrape jobs for one replica.
      - series: 'evictrank_input_problems{cluster="c1",kind="missing_input",instance="a:8080",job="evictrank"}'
        values: "3x90"
      - series: 'evictrank_input_problems{cluster="c1",kind="missing_input",instance="a:8080",job="pods"}'
        values: "3x90"
      # A container restart loses two scrapes, not the address.
      - series: 'evictrank_input_problems{cluster="c2",kind="missing_input",instance="a:8080",job="evictrank"}'
        values: "3x2 _x2 3x90"
      # Well.
      - series: 'evictrank_input_problems{cluster="c3",kind="missing_input",instance="a:8080",job="evictrank"}'
        values: "0x90"
    alert_rule_test:
      - eval_time: 59m
        alertname: EvictrankInputsIncomplete
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankInputsIncomplete
        exp_alerts:
          - exp_labels: { severity: info, cluster: c1, instance: "a:8080", kind: "missing_input" }
            exp_annotations:
              summary: "Inputs of evictrank are missing or odd, so some ranks may be wrong."
              description: "evictrank at a:8080 of cluster c1 found 3 problems of kind missing_input in its inputs. `evictrank check` names each, what it makes wrong, and the setting that repairs it."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankinputsincomplete"
          - exp_labels: { severity: info, cluster: c2, instance: "a:8080", kind: "missing_input" }
            exp_annotations:
              summary: "Inputs of evictrank are missing or odd, so some ranks may be wrong."
              description: "evictrank at a:8080 of cluster c2 found 3 problems of kind missing_input in its inputs. `evictrank check` names each, what it makes wrong, and the setting that repairs it."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankinputsincomplete"
  - name: "EvictrankWindowNotCovered: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_window_coverage_ratio{instance="a:8080",job="evictrank"}'
        values: "0.89x150 stale"
    alert_rule_test:
      - eval_time: 119m
        alertname: EvictrankWindowNotCovered
        exp_alerts: []
      - eval_time: 120m
        alertname: EvictrankWindowNotCovered
        exp_alerts:
          - exp_labels: { severity: info, instance: "a:8080" }
            exp_annotations: &text4
              summary: "evictrank has not read its whole window, so peaks may be too low."
              description: "evictrank at a:8080 has read 89% of its window and should have 90%. A backfill takes minutes: check with `evictrank check` whether the backend keeps enough history and answers range queries."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankwindownotcovered"
      - eval_time: 165m
        alertname: EvictrankWindowNotCovered
        exp_alerts:
          - exp_labels: { severity: info, instance: "a:8080" }
            exp_annotations: *text4
      - eval_time: 167m
        alertname: EvictrankWindowNotCovered
        exp_alerts: []
  - name: "EvictrankWindowNotCovered: just below"
    interval: 1m
    input_series:
      - series: 'evictrank_window_coverage_ratio{instance="a:8080",job="evictrank"}'
        values: "0.9x300"
    alert_rule_test:
      - eval_time: 300m
        alertname: EvictrankWindowNotCovered
        exp_alerts: []
  - name: "EvictrankWindowNotCovered: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      # Two scrape jobs for one replica.
      - series: 'evictrank_window_coverage_ratio{cluster="c1",instance="a:8080",job="evictrank"}'
        values: "0.89x150"
      - series: 'evictrank_window_coverage_ratio{cluster="c1",instance="a:8080",job="pods"}'
        values: "0.89x150"
      # A container restart loses two scrapes, not the address.
      - series: 'evictrank_window_coverage_ratio{cluster="c2",instance="a:8080",job="evictrank"}'
        values: "0.89x2 _x2 0.89x150"
      # Well.
      - series: 'evictrank_window_coverage_ratio{cluster="c3",instance="a:8080",job="evictrank"}'
        values: "0.9x150"
    alert_rule_test:
      - eval_time: 119m
        alertname: EvictrankWindowNotCovered
        exp_alerts: []
      - eval_time: 120m
        alertname: EvictrankWindowNotCovered
        exp_alerts:
          - exp_labels: { severity: info, cluster: c1, instance: "a:8080" }
            exp_annotations:
              summary: "evictrank has not read its whole window, so peaks may be too low."
              description: "evictrank at a:8080 of cluster c1 has read 89% of its window and should have 90%. A backfill takes minutes: check with `evictrank check` whether the backend keeps enough history and answers range queries."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankwindownotcovered"
          - exp_labels: { severity: info, cluster: c2, instance: "a:8080" }
            exp_annotations:
              summary: "evictrank has not read its whole window, so peaks may be too low."
              description: "evictrank at a:8080 of cluster c2 has read 89% of its window and should have 90%. A backfill takes minutes: check with `evictrank check` whether the backend keeps enough history and answers range queries."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankwindownotcovered"
  - name: "EvictrankNodeWithoutUsageData: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_node_complete{node="n1",instance="a:8080",job="evictrank"}'
        values: "0x40 stale"
      - series: 'evictrank_node_complete{node="n2",instance="a:8080",job="evictrank"}'
        values: "1x90"
    alert_rule_test:
      - eval_time: 14m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts: []
      - eval_time: 15m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts:
          - exp_labels: { severity: warning, node: n1 }
            exp_annotations: &text5
              summary: "A node has no usage data, so its pods are not ranked."
              description: "Node n1 has pods but no usage data for them: nothing is ranked there, so alerts that need the rank or usage of a pod cannot fire. Check that its kubelet is scraped; `evictrank check` names the missing input."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodewithoutusagedata"
      - eval_time: 50m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts:
          - exp_labels: { severity: warning, node: n1 }
            exp_annotations: *text5
      - eval_time: 52m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts: []
  - name: "EvictrankNodeWithoutUsageData: just below"
    interval: 1m
    input_series:
      - series: 'evictrank_node_complete{node="n1",instance="a:8080",job="evictrank"}'
        values: "1x60"
      # Missing for 14 minutes.
      - series: 'evictrank_node_complete{node="n2",instance="a:8080",job="evictrank"}'
        values: "0x14 1x60"
    alert_rule_test:
      - eval_time: 14m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts: []
      - eval_time: 15m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts: []
  - name: "EvictrankNodeWithoutUsageData: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_node_complete{cluster="c1",node="n1",instance="a:8080",job="evictrank"}'
        values: "0x40"
      - series: 'evictrank_node_complete{cluster="c1",node="n1",instance="b:8080",job="evictrank"}'
        values: "0x40"
      - series: 'evictrank_node_complete{cluster="c1",node="n1",instance="a:8080",job="pods"}'
        values: "0x40"
      # The service is replaced after 10 minutes.
      - series: 'evictrank_node_complete{cluster="c2",node="n1",instance="old:8080",job="evictrank"}'
        values: "0x10 stale"
      - series: 'evictrank_node_complete{cluster="c2",node="n1",instance="new:8080",job="evictrank"}'
        values: "_x10 0x40"
      - series: 'evictrank_node_complete{cluster="c3",node="n1",instance="a:8080",job="evictrank"}'
        values: "1x40"
    alert_rule_test:
      - eval_time: 14m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts: []
      - eval_time: 15m
        alertname: EvictrankNodeWithoutUsageData
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, node: n1 }
            exp_annotations:
              summary: "A node has no usage data, so its pods are not ranked."
              description: "Node n1 of cluster c1 has pods but no usage data for them: nothing is ranked there, so alerts that need the rank or usage of a pod cannot fire. Check that its kubelet is scraped; `evictrank check` names the missing input."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodewithoutusagedata"
          - exp_labels: { severity: warning, cluster: c2, node: n1 }
            exp_annotations:
              summary: "A node has no usage data, so its pods are not ranked."
              description: "Node n1 of cluster c2 has pods but no usage data for them: nothing is ranked there, so alerts that need the rank or usage of a pod cannot fire. Check that its kubelet is scraped; `evictrank check` names the missing input."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodewithoutusagedata"
  - name: "EvictrankLabelsRenamed: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_info{namespace="monitoring",pod="evictrank-0",exported_namespace="shop",exported_pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x30 stale"
      - series: 'evictrank_pod_info{namespace="monitoring",pod="evictrank-0",exported_namespace="shop",exported_pod="api-2",node="n1",uid="u1",qos_class="Burstable",priority="0",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x30 stale"
    alert_rule_test:
      - eval_time: 9m
        alertname: EvictrankLabelsRenamed
        exp_alerts: []
      - eval_time: 10m
        alertname: EvictrankLabelsRenamed
        exp_alerts:
          - exp_labels: { severity: warning, job: evictrank }
            exp_annotations: &text6
              summary: "evictrank is scraped without honor_labels, so alerts name the wrong pods."
              description: "Scrape job evictrank renames the labels namespace and pod of evictrank to exported_namespace and exported_pod. Set `honor_labels: true` on the scrape job (`honorLabels: true` on the ServiceMonitor)."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranklabelsrenamed"
      - eval_time: 35m
        alertname: EvictrankLabelsRenamed
        exp_alerts:
          - exp_labels: { severity: warning, job: evictrank }
            exp_annotations: *text6
      - eval_time: 37m
        alertname: EvictrankLabelsRenamed
        exp_alerts: []
  - name: "EvictrankLabelsRenamed: just below"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x60"
    alert_rule_test:
      - eval_time: 60m
        alertname: EvictrankLabelsRenamed
        exp_alerts: []
  - name: "EvictrankLabelsRenamed: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_info{namespace="monitoring",pod="evictrank-0",exported_namespace="shop",exported_pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",workload_kind="Deployment",workload="api",cluster="c1",instance="a:8080",job="evictrank"}'
        values: "1x30"
      - series: 'evictrank_pod_info{namespace="monitoring",pod="evictrank-0",exported_namespace="shop",exported_pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",workload_kind="Deployment",workload="api",cluster="c1",instance="b:8080",job="evictrank"}'
        values: "1x30"
      # The service is replaced after 5 minutes.
      - series: 'evictrank_pod_info{namespace="monitoring",pod="evictrank-0",exported_namespace="shop",exported_pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",workload_kind="Deployment",workload="api",cluster="c2",instance="old:8080",job="evictrank"}'
        values: "1x5 stale"
      - series: 'evictrank_pod_info{namespace="monitoring",pod="evictrank-0",exported_namespace="shop",exported_pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",workload_kind="Deployment",workload="api",cluster="c2",instance="new:8080",job="evictrank"}'
        values: "_x5 1x30"
    alert_rule_test:
      - eval_time: 9m
        alertname: EvictrankLabelsRenamed
        exp_alerts: []
      - eval_time: 10m
        alertname: EvictrankLabelsRenamed
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, job: evictrank }
            exp_annotations:
              summary: "evictrank is scraped without honor_labels, so alerts name the wrong pods."
              description: "Scrape job evictrank of cluster c1 renames the labels namespace and pod of evictrank to exported_namespace and exported_pod. Set `honor_labels: true` on the scrape job (`honorLabels: true` on the ServiceMonitor)."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranklabelsrenamed"
          - exp_labels: { severity: warning, cluster: c2, job: evictrank }
            exp_annotations:
              summary: "evictrank is scraped without honor_labels, so alerts name the wrong pods."
              description: "Scrape job evictrank of cluster c2 renames the labels namespace and pod of evictrank to exported_namespace and exported_pod. Set `honor_labels: true` on the scrape job (`honorLabels: true` on the ServiceMonitor)."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranklabelsrenamed"
