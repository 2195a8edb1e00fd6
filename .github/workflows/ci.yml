# One job for each stage of .ci/run.
name: ci
on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # .ci/run installs Debian's packages. The tests create namespaces and loop devices, so the container is privileged.
  debian:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: node:24-bookworm
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, unit, compute, long, matrix, databases, package, macos, ubuntu]
    steps:
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Ubuntu 24.04 denies user namespaces. A privileged container shares this setting with its host.
      - run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.stage }}

  # Without root, .ci/run uses the runner's own Docker Engine. It has a registry, so the stage published
  # tests the public image of each database that has one.
  containers:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        stage: [docker, published]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run ${{ matrix.stage }}
        env:
          DTEST_CI_SUDO: '1'

  # .ci/kube needs Debian with cgroup v1, which GitHub's runners lack. Set the variable to the label of such a runner.
  kubernetes:
    if: vars.KUBERNETES_RUNNER != '' && github.event_name == 'push'
    runs-on: ${{ vars.KUBERNETES_RUNNER }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - run: sudo --preserve-env=PATH .ci/run kubernetes

  # The README's commands on a real Mac. The stage macos only emulates one.
  apple-silicon:
    runs-on: macos-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: npm ci
      - run: npx dtest run register
      - run: npm test
