name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "23 1 * * *"

permissions:
  contents: read

jobs:
  everything:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-26.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/setup-python@v7
        with: { python-version: "3.15" }
      - uses: actions/setup-go@v7
        with: { go-version: "1.27", cache: false }
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run

  # Every stock scenario on more seeds than one machine has time for.
  trials:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-26.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2, 3, 4] }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: >-
          npx ordeal run --strict --runs 40 --shard ${{ matrix.shard }}/4
          --reporter default --reporter blob=blobs/${{ matrix.shard }}.json
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: "blob-${{ matrix.shard }}", path: blobs }

  whole:
    needs: trials
    if: always() && github.event_name != 'schedule'
    runs-on: ubuntu-26.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { path: blobs, merge-multiple: true }
      - run: npx ordeal report --merge blobs --reporter default --reporter github
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: reports, path: reports }

  # The randomized tests, with a new seed each night.
  other-seeds:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-26.04
    timeout-minutes: 90
    env:
      TEST_SEED: ${{ github.run_number }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/setup-python@v7
        with: { python-version: "3.15" }
      - uses: actions/setup-go@v7
        with: { go-version: "1.27", cache: false }
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run

  # Each night begins with the plans of the nights before.
  hunt:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-26.04
    timeout-minutes: 130
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/cache@v6
        with:
          path: corpus
          key: corpus-${{ github.run_id }}
          restore-keys: corpus-
      - run: npx ordeal hunt --budget 2h --seed ${{ github.run_number }} --corpus corpus
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: reports, path: reports }
