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
  # Your system file, relative to the repository's root.
  SYSTEM: ./dtest.system.ts
  WORLD: auto # docker for a system with an image or a Compose file, and otherwise local
  # Empty: register, or the first workload that the system supports.
  WORKLOAD: ''
  # Empty: the default faults of the system.
  NEMESIS: ''
  TIME: 60s

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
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
      # A canceled job signals only the step's own process, so `exec` lets dtest save its results.
      - name: Run under faults
        run: |
          exec node_modules/.bin/dtest run ${WORKLOAD:+"$WORKLOAD"} --system "$SYSTEM" --world "$WORLD" --time "$TIME" \
            ${NEMESIS:+--nemesis "$NEMESIS"} --junit junit.xml --markdown summary.md --quiet
      - name: Keep the report and the history
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: dtest-run
          path: |
            store/
            junit.xml
            summary.md
