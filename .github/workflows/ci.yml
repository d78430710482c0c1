name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The nightly run, which is also started by hand before a release.
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # The folders whose files of the gate need nothing but Node.js.
  WITHOUT_ETCD: test/unit/ test/integration/scenarios/ test/integration/server/embed/ test/integration/server/process/

jobs:
  # The gate is one job. The nightly run has a job for each of its stages, except for real-node-1.16:
  # Kubernetes 1.16 needs cgroup v1, and the runners have only cgroup v2.
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      stages: ${{ steps.list.outputs.stages || '["gate"]' }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: echo "stages=$(bash .ci/run --list | grep -vxF real-node-1.16 | jq --raw-input --null-input --compact-output '[inputs]')" >>"$GITHUB_OUTPUT"

  test:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.plan.outputs.stages) }}
    runs-on: ubuntu-latest
    # The limits only end a job that hangs, so they leave room for a slow runner and its downloads.
    timeout-minutes: ${{ matrix.stage == 'gate' && 60 || 120 }}
    container:
      # .ci/run takes etcd from Debian's archive. The tests of empty roots need mount namespaces.
      image: node:26-bookworm
      options: --init --privileged --shm-size=2g
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - run: git config --global --add safe.directory '*'
      - if: matrix.stage == 'gate'
        run: bash .ci/run
      - if: matrix.stage != 'gate'
        run: bash .ci/run --full "$STAGE"
        env:
          STAGE: ${{ matrix.stage }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: timings-${{ matrix.stage }}
          path: .ci/timings
          include-hidden-files: true

  # No distribution packages these releases, so only this job runs them.
  upstream:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        release: ['3.6', latest]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: node:26-bookworm
      options: --init --privileged --shm-size=2g
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - run: git config --global --add safe.directory '*'
      - run: bash .ci/upstream "$RELEASE"
        env:
          RELEASE: ${{ matrix.release }}

  # README's commands, with the oldest and the newest tools that users may have.
  versions:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { node: '26.10', npm: 11 }
          - { node: latest, npm: latest }
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - run: npm install --global npm@${{ matrix.npm }}
      - run: npm ci
      - run: npm start
      - run: npm test
      - run: npm run test:gate -- $WITHOUT_ETCD

  platform:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
        node: [26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - run: npm ci
      - run: npm start
      - if: runner.os == 'macOS'
        run: npm test && npm run test:gate -- $WITHOUT_ETCD
      - run: npm run test:platform
      - run: npm run build:standalone
      - run: npm run test:platform -- dist/standalone
