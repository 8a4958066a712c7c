# Alerts about the memory of nodes.
rule_files: [../../../../alerts/classic/evictrank.rules.yaml]
evaluation_interval: 1m
tests:
  - name: "EvictrankNodeThresholdPredicted: fires, just before, gone"
    interval: 1m
    input_series:
      # Falls by 1000 a minute: less than 60 minutes are left after 31, so the alert is due 15 later.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "90510-1000x60 stale"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "400000x60 stale"
    alert_rule_test:
      - eval_time: 45m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 46m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts:
          - exp_labels: { severity: warning, node: n1 }
            exp_annotations:
              summary: "A node will cross its eviction threshold soon if its memory use keeps growing."
              description: "Node n1 reaches its eviction threshold in 44m 30s if memory keeps falling as in the last hour. Find the pods that grow with `evictrank rank --node n1` and move or restart one before the kubelet chooses."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodethresholdpredicted"
      - eval_time: 70m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts:
          - exp_labels: { severity: warning, node: n1 }
            exp_annotations:
              summary: "A node will cross its eviction threshold soon if its memory use keeps growing."
              description: "Node n1 reaches its eviction threshold in 30m 30s if memory keeps falling as in the last hour. Find the pods that grow with `evictrank rank --node n1` and move or restart one before the kubelet chooses."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodethresholdpredicted"
      - eval_time: 72m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
  - name: "EvictrankNodeThresholdPredicted: just below"
    interval: 1m
    input_series:
      # It falls faster after an hour: the short trend is under 60 minutes from minute 81 on, that of the hour from
      # minute 90, less than 15 before the node is gone.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "140000-800x60 90850-1150x37 stale"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "600000x120"
      # A step down and level since: not a trend.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n2",instance="a:8080",job="evictrank"}'
        values: "90000x30 30000x60"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n2",instance="a:8080",job="evictrank"}'
        values: "400000x90"
      # So large a headroom may swing.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n3",instance="a:8080",job="evictrank"}'
        values: "90000-1000x60"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n3",instance="a:8080",job="evictrank"}'
        values: "100000x60"
      # Too short a history.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n4",instance="a:8080",job="evictrank"}'
        values: "_x31 50000-1000x28"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n4",instance="a:8080",job="evictrank"}'
        values: "400000x90"
      # Over the threshold already: that is another alert.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n5",instance="a:8080",job="evictrank"}'
        values: "-1000-1000x60"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n5",instance="a:8080",job="evictrank"}'
        values: "400000x60"
    alert_rule_test:
      - eval_time: 30m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 40m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 41m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 42m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 44m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 46m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 50m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 70m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 80m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 97m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 110m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
  - name: "EvictrankNodeThresholdPredicted: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c1",node="n1",instance="a:8080",job="evictrank"}'
        values: "90510-1000x60"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c1",node="n1",instance="b:8080",job="evictrank"}'
        values: "90510-1000x60"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c1",node="n1",instance="a:8080",job="evictrank"}'
        values: "400000x60"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c1",node="n1",instance="b:8080",job="evictrank"}'
        values: "400000x60"
      # The service is replaced after 20 minutes: the trend goes on.
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n1",instance="old:8080",job="evictrank"}'
        values: "90510-1000x20 stale"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n1",instance="new:8080",job="evictrank"}'
        values: "_x21 69510-1000x60"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c2",node="n1",instance="old:8080",job="evictrank"}'
        values: "400000x20 stale"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c2",node="n1",instance="new:8080",job="evictrank"}'
        values: "_x21 400000x60"
      # That node of a third cluster is idle.
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c3",node="n1",instance="a:8080",job="evictrank"}'
        values: "90000x60"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c3",node="n1",instance="a:8080",job="evictrank"}'
        values: "400000x60"
    alert_rule_test:
      - eval_time: 45m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts: []
      - eval_time: 46m
        alertname: EvictrankNodeThresholdPredicted
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, node: n1 }
            exp_annotations:
              summary: "A node will cross its eviction threshold soon if its memory use keeps growing."
              description: "Node n1 of cluster c1 reaches its eviction threshold in 44m 30s if memory keeps falling as in the last hour. Find the pods that grow with `evictrank rank --node n1` and move or restart one before the kubelet chooses."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodethresholdpredicted"
          - exp_labels: { severity: warning, cluster: c2, node: n1 }
            exp_annotations:
              summary: "A node will cross its eviction threshold soon if its memory use keeps growing."
              description: "Node n1 of cluster c2 reaches its eviction threshold in 44m 30s if memory keeps falling as in the last hour. Find the pods that grow with `evictrank rank --node n1` and move or restart one before the kubelet chooses."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodethresholdpredicted"
  - name: "EvictrankNodeUnderMemoryPressure: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "-16777216x20 stale"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="d-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "4x20 stale"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="c-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "1x20 stale"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="a-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "3x20 stale"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="data",pod="b-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "2x20 stale"
      # The order of another node and the order at the peak are not asked for.
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="x-1",node="n2",basis="now",instance="a:8080",job="evictrank"}'
        values: "1x20"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="d-1",node="n1",basis="peak",instance="a:8080",job="evictrank"}'
        values: "1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: EvictrankNodeUnderMemoryPressure
        exp_alerts: []
      - eval_time: 2m
        alertname: EvictrankNodeUnderMemoryPressure
        exp_alerts:
          - exp_labels: { severity: critical, node: n1 }
            exp_annotations: &text1
              summary: "A node is below its memory eviction threshold and the kubelet is evicting pods."
              description: "Node n1 is 16MiB below its eviction threshold. The next pods to go: shop/c-1, data/b-1, shop/a-1. Free memory now: cordon the node, then delete or scale down a pod you can spare; `evictrank simulate --node n1` shows where the evictions end."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodeundermemorypressure"
      - eval_time: 25m
        alertname: EvictrankNodeUnderMemoryPressure
        exp_alerts:
          - exp_labels: { severity: critical, node: n1 }
            exp_annotations: *text1
      - eval_time: 27m
        alertname: EvictrankNodeUnderMemoryPressure
        exp_alerts: []
  - name: "EvictrankNodeUnderMemoryPressure: just below"
    interval: 1m
    input_series:
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "0x60"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="c-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "1x60"
    alert_rule_test:
      - eval_time: 60m
        alertname: EvictrankNodeUnderMemoryPressure
        exp_alerts: []
  - name: "EvictrankNodeUnderMemoryPressure: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c1",node="n1",instance="a:8080",job="evictrank"}'
        values: "-16777216x20"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c1",node="n1",instance="b:8080",job="evictrank"}'
        values: "-16777216x20"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="shop",pod="a-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "1x20"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="shop",pod="a-1",node="n1",basis="now",instance="b:8080",job="evictrank"}'
        values: "1x20"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="shop",pod="b-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "2x20"
      # The service is replaced after a minute.
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n1",instance="old:8080",job="evictrank"}'
        values: "-16777216x1 stale"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n1",instance="new:8080",job="evictrank"}'
        values: "_x1 -16777216x20"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c2",namespace="shop",pod="z-1",node="n1",basis="now",instance="old:8080",job="evictrank"}'
        values: "1x1 stale"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c2",namespace="shop",pod="z-1",node="n1",basis="now",instance="new:8080",job="evictrank"}'
        values: "_x1 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: EvictrankNodeUnderMemoryPressure
        exp_alerts: []
      - eval_time: 2m
        alertname: EvictrankNodeUnderMemoryPressure
        exp_alerts:
          - exp_labels: { severity: critical, cluster: c1, node: n1 }
            exp_annotations:
              summary: "A node is below its memory eviction threshold and the kubelet is evicting pods."
              description: "Node n1 of cluster c1 is 16MiB below its eviction threshold. The next pods to go: shop/a-1, shop/b-1. Free memory now: cordon the node, then delete or scale down a pod you can spare; `evictrank simulate --node n1` shows where the evictions end."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodeundermemorypressure"
          - exp_labels: { severity: critical, cluster: c2, node: n1 }
            exp_annotations:
              summary: "A node is below its memory eviction threshold and the kubelet is evicting pods."
              description: "Node n1 of cluster c2 is 16MiB below its eviction threshold. The next pods to go: shop/z-1. Free memory now: cordon the node, then delete or scale down a pod you can spare; `evictrank simulate --node n1` shows where the evictions end."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictranknodeundermemorypressure"
