# Copy to the repository's root. Merge requests show the JUnit reports; everything else is an artifact.
image: node:24

variables:
  SYSTEM: raft
  WORLD: local
  TIME: 60s
  SEEDS: 1..8000
  TIME_LIMIT: 60m
  CLIENTS: 16,64
  BENCH_TIME: 10s
  ROUNDS: '6'
  FAIL_ON: throughput<-10%,p99>+25%

workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

.dtest:
  before_script:
    - npm ci
  artifacts:
    when: always
    paths: [store/, summary.md]
    reports:
      junit: junit.xml

correctness:
  extends: .dtest
  script:
    - node_modules/.bin/dtest run register --system "$SYSTEM" --world "$WORLD" --time "$TIME" --nemesis partition,kill,pause --junit junit.xml --markdown summary.md --quiet

# Four machines simulate a part of the seeds each.
campaign:
  extends: .dtest
  parallel: 4
  # Longer than TIME_LIMIT, so that the campaign can save its results.
  timeout: 90m
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - node_modules/.bin/dtest campaign --systems "$SYSTEM" --nemesis all --seeds "$SEEDS" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --time-limit "$TIME_LIMIT" --store "parts/$CI_NODE_INDEX" --quiet
  artifacts:
    when: always
    paths: [parts/]

campaign result:
  extends: .dtest
  needs: [campaign]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  script:
    - node_modules/.bin/dtest merge parts --junit junit.xml --markdown summary.md

# Benchmarks the base commit and the merge request on the same
# runner. This avoids a cache, which protected branches do not share.
performance:
  extends: .dtest
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    GIT_DEPTH: '0'
  script:
    - bench=(node_modules/.bin/dtest bench "$SYSTEM" --world local --concurrency "$CLIENTS" --time "$BENCH_TIME" --rounds "$ROUNDS" --quiet)
    - git worktree add --force base "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
    # The merge request that adds dtest has no baseline.
    - (cd base && npm ci && if [ -e node_modules/.bin/dtest ]; then "${bench[@]}"; fi)
    - gate=(); if [ -e base/store ]; then gate=(--baseline base/store/latest --fail-on "$FAIL_ON"); fi
    - '"${bench[@]}" --junit junit.xml --markdown summary.md "${gate[@]}"'
