name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The full run: every night, and by hand before a release.
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    env:
      IS_FULL: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    timeout-minutes: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 180 || 30 }}
    container:
      # .ci/run takes etcd from Debian's archive. The tests of empty roots need mount namespaces.
      image: node:24-bookworm
      options: --init --privileged --shm-size=2g
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - run: git config --global --add safe.directory '*'
      - if: env.IS_FULL != 'true'
        run: bash .ci/run
      - if: env.IS_FULL == 'true'
        run: bash .ci/run --full
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: timings
          path: .ci/timings
          include-hidden-files: true

  # README's commands, with the oldest and the newest tools that users may have.
  versions:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { node: 20, npm: 10 }
          - { node: latest, npm: latest }
    runs-on: ubuntu-latest
    timeout-minutes: 30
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

  platform:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
        node: [24, 26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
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
        run: npm test
      - run: npm run test:platform
      - run: npm run build:standalone
      - run: npm run test:platform -- dist/standalone
