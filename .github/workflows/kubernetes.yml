# Runs the manual's procedures for Kubernetes on kind. The runner image provides docker, kind and kubectl.
name: kubernetes

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: kubernetes-${{ github.ref }}
  cancel-in-progress: true

env:
  # Version 0.8.0, from which the suite upgrades.
  PREVIOUS_COMMIT: bc03780424fa8d840eae5877a3ac6ca353b3420b

jobs:
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: '26'
      - run: npm ci --ignore-scripts
      - run: .ci/install-programs "$RUNNER_TEMP/programs" >> "$GITHUB_ENV"
      - name: Build the images of this commit and of the previous release
        run: |
          git worktree add --detach "$RUNNER_TEMP/previous" "$PREVIOUS_COMMIT"
          docker build --tag raftdb:current .
          docker build --tag raftdb:previous "$RUNNER_TEMP/previous"
      - name: Start the cluster
        run: |
          kind create cluster --name raftdb --wait 3m
          kind load docker-image --name raftdb raftdb:current raftdb:previous
      - name: Run the suite
        run: |
          gateway="$(docker inspect raftdb-control-plane --format '{{.NetworkSettings.Networks.kind.Gateway}}')"
          npm run test:kubernetes -- --context kind-raftdb --image raftdb:current --host-address "$gateway" \
            --previous-image raftdb:previous --previous-chart "$RUNNER_TEMP/previous/helm"
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: failure()
        with:
          name: transcripts
          path: /tmp/raftdb-*/transcript
