name: Ordeal

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  trials:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      # The scenarios in scenarios/ on 20 seeds or for 8 minutes, and each saved regression once.
      - run: npx ordeal run --runs 20 --budget 8m
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: reports, path: reports }

  # Searches for failures that the fixed seeds miss, starting from the plans of earlier nights.
  hunt:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/cache@v6
        with:
          path: corpus
          key: ordeal-corpus-${{ github.run_id }}
          restore-keys: ordeal-corpus-
      - run: npx ordeal hunt --budget 30m --seed ${{ github.run_number }} --corpus corpus
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: reports, path: reports }
