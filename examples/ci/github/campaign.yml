# Copy to .github/workflows/. A short gate for a system that can be simulated: it runs the regression
# tests in dtest-bugs/, and then a few seeds. A known bug is reported, but does not fail it.
name: campaign
on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

env:
  # Your system file, relative to the repository's root.
  SYSTEMS: ./dtest.system.ts
  # Empty: the default workloads of each system.
  WORKLOADS: ''
  NEMESIS: all
  # Fixed seeds repeat their runs, but those of a program can change with the runner and the day.
  # nightly.yml tries new seeds.
  SEEDS: 1..30

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # GDB names the function of a native crash. Without it, a known crash is not recognized.
      - name: Install GDB
        run: sudo apt-get update -qq && sudo apt-get install -y -qq gdb
      # A canceled job signals only the step's own process, so `exec` lets dtest save its results.
      - name: Run the regression tests and a few seeds
        run: |
          exec node_modules/.bin/dtest campaign --systems "$SYSTEMS" ${WORKLOADS:+--workloads "$WORKLOADS"} \
            --nemesis "$NEMESIS" --seeds "$SEEDS" --fail-fast --save 1 \
            --junit junit.xml --markdown summary.md --quiet
      - name: Keep the results of a failed or canceled campaign
        if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: dtest-campaign
          retention-days: 14
          path: |
            store/
            junit.xml
            summary.md
