import { kubernetesOptions } from '../../../plan/options/kubernetes.ts';
import type { Completed, Options } from '../../../core/options/option.ts';
import { storeOption } from '../../../plan/options/store.ts';
import { conclusionOptions } from '../compare/command/options.ts';
import { runOptions } from '../../../plan/options.ts';

/** The options that `--quick` stands for. */
export const quickPreset = { concurrency: '64', time: '2s', rounds: 4 } as const;

/** The options of `dtest bench`. */
export const benchOptions = {
  systems: {
    kind: 'several',
    char: 's',
    group: 'System',
    valueName: 'NAMES',
    description: 'Systems to benchmark in addition to the arguments, comma-separated.',
  },
  world: {
    kind: 'text',
    char: 'w',
    default: 'auto',
    group: 'System',
    valueName: 'WORLD',
    description:
      'Where the nodes run: docker, local, kubernetes, existing, or auto (as in `dtest run`).',
  },
  ...kubernetesOptions,
  nodes: {
    kind: 'several',
    char: 'n',
    group: 'System',
    valueName: 'N,...',
    description: 'Cluster sizes. Default: that of the system file, or 3.',
  },
  rtt: {
    kind: 'several',
    group: 'System',
    valueName: 'DURATION,...',
    description: 'Round trips between any two nodes, such as 0,2ms,20ms.',
  },
  regions: { ...runOptions.regions, kind: 'several', valueName: 'NAME,...' },
  concurrency: {
    kind: 'several',
    char: 'c',
    group: 'Workload',
    valueName: 'N,...',
    description:
      'Numbers of clients, each with one operation in flight. Default: 1,16,64, or 256 with --rate or --slo.',
  },
  rate: {
    kind: 'several',
    group: 'Workload',
    valueName: 'N,...',
    description:
      'Operations per second, sent on schedule even if responses are late (open loop). Default: each client waits for its previous response (closed loop).',
  },
  arrivals: {
    kind: 'text',
    values: ['poisson', 'constant'],
    default: 'poisson',
    group: 'Workload',
    valueName: 'PROCESS',
    description: 'Arrival process of an open loop.',
  },
  slo: {
    kind: 'list',
    group: 'Measurement',
    valueName: 'LIMIT',
    description:
      "Search for the highest rate that meets a service level objective, such as 'p99<20ms'. The search starts at --rate.",
  },
  readRatio: {
    kind: 'several',
    group: 'Workload',
    valueName: 'RATIO,...',
    description: 'Fractions of reads, such as 0.9 or 90%. Default: 0.5.',
  },
  workload: {
    kind: 'several',
    group: 'Workload',
    valueName: 'NAMES',
    description: 'YCSB workloads (ycsb-a to ycsb-f) instead of --read-ratio, comma-separated.',
    excludes: ['readRatio'],
  },
  valueSize: {
    kind: 'several',
    default: '16',
    group: 'Workload',
    valueName: 'BYTES,...',
    description: 'Value sizes, at least 12 bytes.',
  },
  keys: {
    kind: 'number',
    default: 1000,
    min: 1,
    max: 1_000_000,
    group: 'Workload',
    description: 'Number of keys that are loaded before each round.',
  },
  distribution: {
    kind: 'text',
    values: ['uniform', 'zipf', 'hotspot', 'latest', 'exponential'],
    group: 'Workload',
    valueName: 'NAME',
    description: 'Key distribution. Default: that of the workload, or uniform.',
  },
  time: {
    kind: 'text',
    char: 't',
    default: '10s',
    group: 'Measurement',
    valueName: 'DURATION',
    description: 'Measured duration of each round, after the warm-up.',
  },
  rounds: {
    kind: 'number',
    char: 'r',
    min: 1,
    max: 1000,
    group: 'Measurement',
    description:
      'Rounds per combination. Default: 5, and then 10 or 20 while a comparison is inconclusive and --budget allows.',
  },
  budget: {
    kind: 'text',
    default: '20m',
    group: 'Measurement',
    valueName: 'DURATION',
    description: 'Total time within which rounds may be added to the first five.',
    excludes: ['rounds'],
  },
  quick: {
    kind: 'switch',
    group: 'Measurement',
    description:
      'Compare two systems in about a minute: --concurrency 64 --time 2s --rounds 4, unless given.',
    excludes: ['budget'],
  },
  nemesis: {
    kind: 'several',
    default: 'none',
    group: 'Fault',
    valueName: 'FAULTS',
    description:
      'Fault to inject in the middle of each round; see `dtest list faults`. Several faults are measured in separate rounds: none,kill:leader,latency.',
  },
  set: {
    kind: 'list',
    group: 'System',
    valueName: 'NAME=VALUE',
    accepts: 'record',
    description:
      'Change a setting of all systems that have it, or of one system with SYSTEM.NAME=VALUE. Repeatable.',
  },
  timeout: {
    kind: 'text',
    default: '2s',
    group: 'Workload',
    valueName: 'DURATION',
    description: 'Client timeout.',
  },
  seed: {
    kind: 'number',
    min: 0,
    group: 'Execution',
    description: 'Random seed for operations, arrivals and faults. Default: random.',
  },
  journal: {
    kind: 'text',
    values: ['on', 'off'],
    default: 'on',
    group: 'Measurement',
    description:
      'Whether to record and check all operations. With off, correctness is not checked.',
  },
  threads: {
    kind: 'number',
    min: 1,
    max: 64,
    group: 'Execution',
    description: 'Number of load generator threads. Default: a quarter of the cores, at most 8.',
  },
  pinning: {
    kind: 'text',
    values: ['auto', 'off'],
    default: 'auto',
    group: 'Execution',
    description:
      'Whether to pin the load generator and the nodes to separate cores if there are enough. Use off if other benchmarks share the machine.',
  },
  baseline: {
    kind: 'text',
    group: 'Measurement',
    valueName: 'BENCHMARK',
    description: 'Directory or name of an earlier benchmark to compare with.',
  },
  failOn: {
    kind: 'list',
    group: 'Measurement',
    valueName: 'LIMITS',
    description:
      "Exit with code 3 on a regression, such as 'throughput<-5%,p99>+10%', relative to --baseline or else to the first system.",
  },
  ...conclusionOptions,
  store: storeOption,
} as const satisfies Options;

/** Benchmark options with defaults applied. */
export type ResolvedBenchOptions = Completed<typeof benchOptions>;
