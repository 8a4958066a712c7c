# Tests main. A tag such as v0.1.0 also publishes that version: image, chart, npm package and executables.
name: release
on:
  push:
    branches: [main]
    tags: ["v*"]
permissions:
  contents: read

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
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, cache: npm }
      - run: npm run ${{ matrix.script }} -- --shard=${{ matrix.shard }}

  executables:
    if: github.ref_type == 'tag'
    needs: test
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel]
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26 }
      - run: npm ci
      - run: npm run build
      - run: node scripts/release.mjs --only-executable
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: executable-${{ matrix.runner }}
          path: .cache/release/files
          include-hidden-files: true # .cache is hidden
          if-no-files-found: error

  packages:
    needs: executables
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26 }
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { pattern: executable-*, merge-multiple: true, path: .cache/release/files }
      - run: npm audit --omit=dev
      - run: npm ci
      - run: npm run build
      - run: node scripts/release.mjs
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: .cache/release
          include-hidden-files: true
          if-no-files-found: error

  # Has the permissions to publish, so dependencies run only inside the image build.
  publish:
    needs: packages
    runs-on: ubuntu-24.04
    permissions:
      contents: write # the release
      packages: write # image and chart
      id-token: write # signatures, provenance and npm without keys
      attestations: write
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26 }
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { name: release, path: release }
      - run: | # registries accept only lower case
          echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" >> "$GITHUB_ENV"
          echo "VERSION=${GITHUB_REF_NAME#v}" >> "$GITHUB_ENV"
      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - uses: docker/setup-buildx-action@37fe631027851001ddb9b187196cc803df7f5f0e # v4.3.0
      - uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
        id: image
        with:
          platforms: linux/amd64,linux/arm64
          tags: ${{ env.REGISTRY }}/evictrank:${{ env.VERSION }}
          push: true
          sbom: true
          provenance: mode=max
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - run: cosign sign --yes "$REGISTRY/evictrank@$DIGEST"
        env:
          DIGEST: ${{ steps.image.outputs.digest }}
      - run: helm push release/chart/*.tgz "oci://$REGISTRY/charts"
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-path: release/*/*
      - run: npm publish ./release/npm/*.tgz --access public --provenance
      - run: gh release create "$GITHUB_REF_NAME" release/files/* --verify-tag --notes-file release/notes.md
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
