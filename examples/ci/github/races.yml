# Copy to .github/workflows/. Races the requests of an application on every pull request.
# The job fails on each finding that the file does not list in `accept`.
name: races
on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

env:
  FILE: ./shop.explore.mjs

jobs:
  explore:
    runs-on: ubuntu-24.04 # has PostgreSQL's programs
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # A canceled job signals only the step's own process, so `exec` lets dtest save its results.
      - name: Explore
        run: exec node_modules/.bin/dtest explore "$FILE" --junit junit.xml --quiet
      - name: Keep the report
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: dtest-explore
          path: |
            store/
            junit.xml
