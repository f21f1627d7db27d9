# What a change must pass: the gate, and a cluster of three and the installed package on each system.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: '26'
      - name: Install the packages and the programs that tests use, then run the gate
        run: .ci/run
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: ${{ !cancelled() }}
        with:
          name: test-results
          path: test-results

  systems:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, macos-15, windows-2025]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: '26'
      - run: npm ci
      - name: Start three nodes, write, kill one, start it again, restore a backup
        run: npm run try
      - name: The same with the package, installed in an empty folder
        run: |
          npm pack --ignore-scripts
          mkdir ../installed
          mv raftdb-*.tgz ../installed
          cd ../installed
          npm init --yes
          npm install ./raftdb-*.tgz
          npx raftd --version
          cd "$GITHUB_WORKSPACE"
          npm run try -- --program ../installed/node_modules/raftdb/dist/main.js

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Build the image and form a cluster of three with it
        run: docker compose up --build --detach --wait --wait-timeout 120
      - name: Write by one node, read by another
        run: |
          curl --fail --silent --show-error -X POST http://127.0.0.1:8091/key -d '{"foo": "bar"}'
          test "$(curl --fail --silent --show-error 'http://127.0.0.1:8093/key/foo?level=consistent')" = '{"foo":"bar"}'
      - name: What the nodes said
        if: failure()
        run: docker compose logs
