name: Platforms

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

defaults:
  run: { shell: bash }

jobs:
  simulated:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-26.04, ubuntu-26.04-arm, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: npm start
      - run: npm test -- test/base/paths.test.ts
      - run: npm run test:long -- test/golden
      - name: Run simulated services
        run: >-
          node bin/ordeal.js run --runs 1 --reporter default --reporter json=${{ matrix.os }}.json
          kafkajs-chaos examples/billing/billing.ts examples/nest-billing/nest-billing.ts
          examples/nest-orders/outbox.ts examples/bun-orders/orders.ts
          examples/deno-shipping/shipping.ts examples/redis-receipts/receipts.ts
      - uses: actions/upload-artifact@v7
        with: { name: "digests-${{ matrix.os }}", path: "${{ matrix.os }}.json" }
      - run: npm pack
      - name: Find the README's bug with the package
        run: |
          mkdir "$RUNNER_TEMP/my project"
          cp ordeal-*.tgz "$RUNNER_TEMP/my project"
          cd "$RUNNER_TEMP/my project"
          echo '{}' >package.json
          npm install ./ordeal-*.tgz kafkajs
          npx ordeal init --example
          code=0
          npx ordeal run scenarios/orders.ts --runs 5 >output.txt || code=$?
          cat output.txt
          test "$code" = 1
          grep 'commits an offset before it sends the output' output.txt
          grep ' service/billing.ts:[0-9]' output.txt

  same-digests:
    needs: simulated
    runs-on: ubuntu-26.04
    steps:
      - uses: actions/download-artifact@v8
        with: { pattern: digests-*, merge-multiple: true }
      - run: |
          digests() { jq --exit-status --raw-output '.runs[] | "\(.scenario) \(.digest)"' "$1.json"; }
          digests ubuntu-26.04 | sort >expected.txt
          for os in ubuntu-26.04-arm macos-latest windows-latest; do
            echo "$os"
            digests "$os" | sort | diff expected.txt -
          done

  real-processes:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-26.04, ubuntu-26.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    env:
      NEEDS_SUPERVISOR: "1"
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - uses: actions/setup-go@v7
        with:
          go-version-file: examples/real-processes/go/go.mod
          cache-dependency-path: examples/real-processes/go/go.sum
      - run: npm ci
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: node bin/ordeal.js doctor
      - run: npm test
      - run: npm run test:long -- test/processes/supervisor
      - run: go build -trimpath -buildvcs=false
        working-directory: examples/real-processes/go
      - name: Replay the Go example, and find the line of its bug
        run: |
          scenario=examples/real-processes/go/go-billing.ts
          node bin/ordeal.js run "$scenario" --seed 1 --verify | tee output.txt
          grep 'each seed ran twice: 0 differences' output.txt
          code=0
          BUG=1 node bin/ordeal.js run "$scenario" --seed 1 --no-shrink >output.txt || code=$?
          cat output.txt
          test "$code" = 1
          grep -x ' *examples/real-processes/go/main.go:42' output.txt

  package:
    runs-on: ubuntu-26.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: |
          sudo apt-get update
          sudo apt-get install -y gcc-aarch64-linux-gnu libc6-dev-arm64-cross
      - run: npm ci
      - run: ORDEAL_RELEASE=1 npm pack
      - name: Check both supervisors
        run: |
          tar -xzf ordeal-*.tgz -C "$RUNNER_TEMP"
          file --brief "$RUNNER_TEMP/package/dist/supervisor" | grep x86-64
          file --brief "$RUNNER_TEMP/package/dist/supervisor-arm64" | grep aarch64
      - uses: actions/upload-artifact@v7
        with: { name: package, path: ordeal-*.tgz }
