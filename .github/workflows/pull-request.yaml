# Tests a pull request on Linux and macOS.
name: pull request
on:
  pull_request:
permissions:
  contents: read
concurrency:
  group: pull-request-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        script: [test, "test:slow"]
        shard: [1/2, 2/2]
        runner: [ubuntu-24.04]
        include:
          - { runner: macos-15, shard: 1/1, script: test }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - run: npm run ${{ matrix.script }} -- --shard=${{ matrix.shard }}
