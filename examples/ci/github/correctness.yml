# Copy to .github/workflows/. Runs a test with fault injection on every pull request.
# Violations appear as annotations, and the verdict in the job summary.
name: correctness
on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

env:
  SYSTEM: raft
  WORLD: auto # docker where an engine answers, as on GitHub's machines
  TIME: 60s

jobs:
  register:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        workload: [register, append]
    env:
      WORKLOAD: ${{ matrix.workload }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - name: Run under faults
        run: |
          node_modules/.bin/dtest run "$WORKLOAD" --system "$SYSTEM" --world "$WORLD" --time "$TIME" \
            --nemesis partition,kill,pause --threshold 'errors<50%' \
            --junit junit.xml --markdown summary.md --quiet
      - name: Keep the report and the history
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: dtest-${{ matrix.workload }}
          path: |
            store/
            junit.xml
            summary.md
