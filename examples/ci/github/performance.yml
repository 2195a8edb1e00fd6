# Copy to .github/workflows/. Benchmarks the base commit and the pull request on the same machine,
# and fails on a statistically significant regression.
name: performance
on: pull_request

permissions:
  contents: read
  pull-requests: write

env:
  SYSTEMS: raft
  CLIENTS: 16,64
  TIME: 10s
  ROUNDS: 6
  FAIL_ON: throughput<-10%,p99>+25%

jobs:
  bench:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          # The merge of the pull request, and the commit that it is merged into.
          fetch-depth: 2
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - name: Measure what the pull request starts from
        run: |
          git worktree add --force base HEAD^
          cd base
          npm ci
          # The pull request that adds dtest has no baseline.
          if [ -e node_modules/.bin/dtest ]; then
            GITHUB_ACTIONS=false node_modules/.bin/dtest bench $SYSTEMS --world local \
              --concurrency "$CLIENTS" --time "$TIME" --rounds "$ROUNDS" --quiet
          fi
      - name: Measure the pull request, and compare
        run: |
          gate=()
          if [ -e base/store ]; then gate=(--baseline base/store/latest --fail-on "$FAIL_ON"); fi
          node_modules/.bin/dtest bench $SYSTEMS --world local --concurrency "$CLIENTS" --time "$TIME" \
            --rounds "$ROUNDS" --junit junit.xml --markdown summary.md --quiet "${gate[@]}"
      - name: Comment
        if: always() && hashFiles('summary.md') != ''
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
        run: |
          gh pr comment "$NUMBER" --body-file summary.md --edit-last --create-if-none ||
            echo "::notice title=dtest::No comment, because the token of a fork may not write. The job's summary has the result."
      - name: Keep the report
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: dtest-bench
          path: |
            store/
            junit.xml
            summary.md
