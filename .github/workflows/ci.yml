# The gate: what must pass before a change lands.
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
  gate:
    uses: ./.github/workflows/stages.yml
    with:
      tier: gate
      debian-stages: '["lint", "unit", "compute", "long", "package"]'
      docker-stages: '["docker"]'
