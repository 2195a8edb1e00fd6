# Every test, with a new seed for the property tests, and the long comparison of the checkers.
name: weekly
on:
  schedule:
    - cron: '17 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    uses: ./.github/workflows/stages.yml
    with:
      tier: all
      debian-stages: '["lint", "unit", "compute", "long", "package", "matrix", "databases", "newest", "macos", "ubuntu", "debian13", "arm64"]'
      docker-stages: '["docker", "published"]'
      # To repeat a failure, set DTEST_PROPERTY_SEED to the number of the run.
      seed: ${{ github.run_number }}

  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npm run nightly
      # Users cannot update the bundled packages themselves. npm exits with 1 if any package is outdated.
      - name: Report outdated packages
        if: ${{ !cancelled() }}
        run: |
          report=$(npm outdated 2>&1) || true
          printf '## Outdated packages\n\n```text\n%s\n```\n' "${report:-None}" >>"$GITHUB_STEP_SUMMARY"

  # .ci/kube needs Debian with cgroup v1, which GitHub's runners lack. Set the variable to the label of such a runner.
  kubernetes:
    if: vars.KUBERNETES_RUNNER != ''
    runs-on: ${{ vars.KUBERNETES_RUNNER }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - run: sudo --preserve-env=PATH .ci/run kubernetes

  # The simulator on a real Arm processor. The stage arm64 only emulates one.
  arm-processor:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
      - run: sudo apt-get update && sudo apt-get install --yes gdb libaio-dev
      - run: npm ci
      # The stage long checks the style of the C sources, with the version of clang-format that formats them.
      - run: >-
          npm run test:long -- --testNamePattern '^(?!.*clang-format)'
          simulator/native/ simulator/go/runtime commands/run/native commands/run/same-run commands/run/go.long

  # The README's commands on a real Mac. The stage macos only emulates one.
  apple-silicon:
    runs-on: macos-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npx dtest run register
      - run: npm test
