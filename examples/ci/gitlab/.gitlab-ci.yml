# Copy to the repository's root. Merge requests show the JUnit reports; everything else is an artifact.
image: node:26

variables:
  # Your system file, relative to the repository's root.
  SYSTEM: ./dtest.system.ts
  WORLD: local
  # Empty: register, or the first workload that the system supports.
  WORKLOAD: ''
  # Empty: the default faults of the system.
  NEMESIS: ''
  TIME: 60s
  # For a system that cannot be simulated, use local. A seed takes over a minute there, so run about 100.
  CAMPAIGN_WORLD: sim
  SEED_COUNT: '8000'
  TIME_LIMIT: 60m
  BENCH_WORLD: local
  CLIENTS: '16'
  BENCH_TIME: 3s
  BUDGET: 3m
  FAIL_ON: throughput<-10%,p99>+25%

workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

.dtest:
  timeout: 30m
  variables:
    # GitLab uploads nothing after a job's own timeout, so the script must end before that.
    RUNNER_SCRIPT_TIMEOUT: 25m
  before_script:
    # iproute2 and iptables are for network namespaces, which also need a privileged runner. Local nodes need them for fixed ports, and most for partitions.
    # GDB names the function of a native crash. Without it, a known crash is not recognized.
    - apt-get update -qq && apt-get install -y -qq iproute2 iptables gdb
    - npm ci
  artifacts:
    when: always
    paths: [store/, summary.md]
    reports:
      junit: junit.xml

correctness:
  extends: .dtest
  script:
    - node_modules/.bin/dtest run ${WORKLOAD:+"$WORKLOAD"} --system "$SYSTEM" --world "$WORLD" --time "$TIME" ${NEMESIS:+--nemesis "$NEMESIS"} --junit junit.xml --markdown summary.md --quiet

# Four machines simulate a part of the seeds each.
campaign:
  extends: .dtest
  parallel: 4
  # Both are longer than TIME_LIMIT, so that the campaign can save its results.
  timeout: 90m
  variables:
    RUNNER_SCRIPT_TIMEOUT: 85m
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    # Each pipeline has seeds of its own.
    - first=$((${CI_PIPELINE_IID:-0} * SEED_COUNT + 1))
    - >-
      node_modules/.bin/dtest campaign --systems "$SYSTEM" --world "$CAMPAIGN_WORLD" --nemesis all --save 1
      --seeds "$first..$((first + SEED_COUNT - 1))"
      --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --time-limit "$TIME_LIMIT" --store "parts/$CI_NODE_INDEX" --quiet
  artifacts:
    when: always
    expire_in: 2 weeks
    paths: [parts/]

campaign result:
  extends: .dtest
  needs: [campaign]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  script:
    - node_modules/.bin/dtest merge parts --junit junit.xml --markdown summary.md

# Benchmarks the base commit and the merge request in alternating rounds.
# If your service needs a build, run it in both checkouts.
performance:
  extends: .dtest
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    GIT_DEPTH: '0'
  script:
    - git worktree add --force base "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
    - if [ -e "base/$SYSTEM" ]; then (cd base && npm ci); fi
    # The merge request that adds the system file has no baseline.
    - baseline=(); if [ -e "base/$SYSTEM" ]; then baseline=("base/$SYSTEM" --fail-on "$FAIL_ON"); fi
    - >-
      node_modules/.bin/dtest bench "${baseline[@]}" --system "$SYSTEM" --world "$BENCH_WORLD" --keys 100
      --concurrency "$CLIENTS" --time "$BENCH_TIME" --budget "$BUDGET" --junit junit.xml --markdown summary.md --quiet
