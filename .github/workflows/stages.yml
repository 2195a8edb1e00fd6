# One job for each stage of a tier of .ci/run. ci.yml calls it for the gate, and weekly.yml for everything.
name: stages
on:
  workflow_call:
    inputs:
      tier:
        type: string
        required: true
      debian-stages:
        description: A JSON list of the stages that run in a Debian container.
        type: string
        required: true
      docker-stages:
        description: A JSON list of the stages that use the runner's Docker Engine.
        type: string
        required: true
      seed:
        description: The seed of the property tests.
        type: string
        default: '1'

permissions:
  contents: read

env:
  DTEST_PROPERTY_SEED: ${{ inputs.seed }}

jobs:
  # .ci/run installs Debian's packages. The tests create namespaces and loop devices, so the container is privileged.
  debian:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: node:26-bookworm
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(inputs.debian-stages) }}
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Ubuntu 24.04 denies user namespaces. A privileged container shares this setting with its host.
      - run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run ${{ inputs.tier }} ${{ matrix.stage }}

  # Without root, .ci/run uses the runner's own Docker Engine. It has a registry, so the stage published
  # tests the public image of each database that has one.
  containers:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(inputs.docker-stages) }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run ${{ inputs.tier }} ${{ matrix.stage }}
        env:
          DTEST_CI_SUDO: '1'
