apiVersion: v2
name: evictrank
description: Which pods the kubelet would evict first on every Kubernetes node, how close each one is, why, and what to change
type: application
# Both are the version in package.json.
version: 0.20.0
appVersion: "0.20.0"
kubeVersion: ">=1.25.0-0"
home: https://github.com/OWNER/evictrank
sources:
  - https://github.com/OWNER/evictrank
keywords:
  - kubelet
  - eviction
  - memory
  - prometheus
annotations:
  artifacthub.io/category: monitoring-logging
  artifacthub.io/license: Apache-2.0
  artifacthub.io/links: |
    - name: Documentation
      url: https://github.com/OWNER/evictrank/blob/main/docs/install.md
    - name: Runbook of the alerts
      url: https://github.com/OWNER/evictrank/blob/main/alerts/RUNBOOK.md
