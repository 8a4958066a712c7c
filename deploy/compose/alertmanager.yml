# Shows alerts at http://127.0.0.1:9093/ and sends no notifications.
route:
  receiver: none
  group_by: [cluster, node, namespace, workload]
receivers:
  - name: none
# As docs/reference/alerts.md advises.
inhibit_rules:
  - source_matchers: [alertname="EvictrankNodeUnderMemoryPressure"]
    target_matchers: [alertname="EvictrankNodeNearEviction"]
    equal: [cluster, node]
  - source_matchers: [alertname="EvictrankNodeUnderDiskPressure"]
    target_matchers: [alertname="EvictrankNodeNearDiskEviction"]
    equal: [cluster, node]
