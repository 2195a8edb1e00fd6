# Copy to .github/workflows/. Simulates thousands of new seeds every night, sharded over four machines.
# It fails for a new bug, and for a fixed one that has returned. One run of each bug is saved.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # Your system file, relative to the repository's root.
  SYSTEMS: ./dtest.system.ts
  # For a system that cannot be simulated, use local or docker. A seed takes over a minute there, so run about 100.
  WORLD: sim
  # Empty: the default workloads of each system.
  WORKLOADS: ''
  NEMESIS: all
  SEED_COUNT: 8000
  TIME_LIMIT: 60m

jobs:
  campaign:
    strategy:
      fail-fast: false
      matrix:
        shard: [1/4, 2/4, 3/4, 4/4]
    env:
      SHARD: ${{ matrix.shard }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Ubuntu 24.04 restricts them. Local nodes need them for fixed ports, and most for partitions.
      - name: Allow user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # GDB names the function of a native crash. Without it, a known crash is not recognized.
      - name: Install GDB
        run: sudo apt-get update -qq && sudo apt-get install -y -qq gdb
      # A canceled job signals only the step's own process, so `exec` lets dtest save its results.
      - name: Run a part of the seeds
        run: |
          # Each night continues after the seeds of the night before.
          first=$((${GITHUB_RUN_NUMBER:-0} * SEED_COUNT + 1))
          exec node_modules/.bin/dtest campaign --systems "$SYSTEMS" --world "$WORLD" ${WORKLOADS:+--workloads "$WORKLOADS"} \
            --nemesis "$NEMESIS" --seeds "$first..$((first + SEED_COUNT - 1))" --shard "$SHARD" \
            --save 1 --time-limit "$TIME_LIMIT" --store "parts/${SHARD%/*}" --quiet
      - name: Keep what it found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: dtest-part-${{ strategy.job-index }}
          retention-days: 1
          path: parts/

  result:
    needs: campaign
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: dtest-part-*
          merge-multiple: true
          path: parts
      - name: Make one campaign of the parts
        run: node_modules/.bin/dtest merge parts --junit junit.xml --markdown summary.md
      - name: Keep the campaign and its saved runs
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: dtest-campaign
          retention-days: 14
          path: |
            parts/
            store/
            junit.xml
            summary.md
