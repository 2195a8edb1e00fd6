# Copy to .github/workflows/. Benchmarks the base commit and the pull request in alternating rounds,
# and fails on a statistically significant regression.
name: performance
on: pull_request

permissions:
  contents: read
  pull-requests: write

env:
  # Your system file, relative to the repository's root.
  SYSTEM_FILE: dtest.system.ts
  # Use docker for a system with `compose` or `image`. Each checkout must then build or name its own image.
  WORLD: local
  CLIENTS: 16
  # The length of a round. Increase it if your service warms up slowly.
  TIME: 3s
  # After five rounds, dtest adds more within this total time while the gate is inconclusive.
  BUDGET: 3m
  FAIL_ON: throughput<-10%,p99>+25%

jobs:
  bench:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          # The merge of the pull request, and the commit that it is merged into.
          fetch-depth: 2
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Ubuntu 24.04 restricts them. Local nodes need them for fixed ports, and most for partitions.
      - name: Allow user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # If your service needs a build, run it here in both checkouts.
      - name: Check out the base commit
        run: |
          git worktree add --force base HEAD^
          if [ -e "base/$SYSTEM_FILE" ]; then (cd base && npm ci); fi
      # A canceled job signals only the step's own process, so `exec` lets dtest save its results.
      - name: Benchmark both versions
        run: |
          # The pull request that adds the system file has no baseline.
          baseline=()
          if [ -e "base/$SYSTEM_FILE" ]; then baseline=("base/$SYSTEM_FILE" --fail-on "$FAIL_ON"); fi
          exec node_modules/.bin/dtest bench "${baseline[@]}" --system "./$SYSTEM_FILE" --world "$WORLD" --keys 100 \
            --concurrency "$CLIENTS" --time "$TIME" --budget "$BUDGET" --junit junit.xml --markdown summary.md --quiet
      - name: Comment
        if: always() && hashFiles('summary.md') != ''
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
        run: |
          # All workflows comment as one user, so a mark tells this comment from the others.
          export MARK='<!-- dtest bench -->'
          issues="repos/$GITHUB_REPOSITORY/issues"
          comment() {
            ids=$(gh api "$issues/$NUMBER/comments" --paginate \
              --jq '.[] | select(.user.login == "github-actions[bot]" and (.body | contains(env.MARK))) | .id') || return
            id=$(echo "$ids" | tail -n 1)
            if [ -n "$id" ]; then target=(--method PATCH "$issues/comments/$id"); else target=("$issues/$NUMBER/comments"); fi
            { echo "$MARK"; echo; cat summary.md; } | gh api "${target[@]}" --field body=@- --silent
          }
          comment ||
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
