# Fails if a library of the program has a known vulnerability. Also runs weekly, because advisories appear without a commit.
name: audit
on:
  pull_request:
    paths: [package.json, package-lock.json]
  schedule:
    - cron: "23 5 * * 1"
permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26 }
      - run: npm audit --omit=dev
