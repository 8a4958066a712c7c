# The scenarios of `npm run test:cluster` on kind: a current kubelet on cgroup v2. Not run yet.
name: evictions
on:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  kind:
    runs-on: ubuntu-24.04 # has Docker, kind and Go
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: npm run build
      - run: node test/long/real-cluster/run.mjs kind.ts
