import { intensities } from '../core/faults/nemesis.ts';
import type { Plan } from '../core/run/run.ts';
import { getDefaultNodes } from '../core/system/system.ts';
import { transportSetting, defaultTransport } from '../core/system/transport.ts';
import { policies } from '../bundled/protocols/balancer/pool.ts';
import { balancerPrograms } from '../worlds/load-balancer/programs.ts';
import { forwardSetting } from '../bundled/protocols/replica/settings.ts';
import { readsSetting } from '../bundled/protocols/settings.ts';
import { formatDuration } from './options/durations.ts';
import { validateOptions } from './options/accept.ts';
import { kubernetesOptions } from './options/kubernetes.ts';
import type { Completed, Given } from '../core/options/option.ts';
import { getNodeKind } from '../core/cluster/world-traits.ts';
import { storeOption } from './options/store.ts';
import { runCheckerOptions } from './guarantee-options.ts';
import {
  formatNemesisFileFlag,
  formatNemesisFlag,
  formatNemesisIntervalFlag,
  formatSetFlag,
  formatSystemFlag,
  formatUpgradeFlag,
} from './plan-flags.ts';
import { describeFallbacks } from './run-option.ts';
import { defaultLoad } from './swarm-profiles.ts';
import { defaultTimeMs } from './default-time.ts';
import { formatValueSizes } from './declared-sizes.ts';

/** A simulated protocol takes little time, and thresholds need undisturbed measurements of the whole run. */
export function mayStopEarly(plan: Plan): boolean {
  const { ops, thresholds, failFast } = plan;
  return (
    plan.timeMs === defaultTimeMs &&
    ops === 0 &&
    getNodeKind(plan) !== 'protocol' &&
    thresholds.length === 0 &&
    failFast !== true
  );
}

/** The options of a run. Their order is that of a campaign's combinations and of the `reproduce` line. */
export const runOptions = describeFallbacks({
  system: {
    kind: 'text',
    char: 's',
    default: 'raft',
    group: 'System',
    valueName: 'NAME',
    description:
      'System under test: a name from `dtest list systems`, the file of a system, protocol or async node, or maelstrom:COMMAND.',
    scope: 'system',
    campaign: 'none',
    format: formatSystemFlag,
  },
  bug: {
    kind: 'text',
    group: 'System',
    valueName: 'NAME',
    description:
      'Plant a known bug in the system, to see whether dtest detects it. See `dtest list bugs`.',
    scope: 'system',
    campaign: 'varied',
    format: ({ settings: { bug }, systemFile }) =>
      bug === 'none' || systemFile !== undefined ? undefined : bug,
  },
  world: {
    kind: 'text',
    char: 'w',
    default: 'auto',
    group: 'System',
    valueName: 'WORLD',
    description:
      'Where the nodes run: docker, local (processes), sim (deterministic simulation), kubernetes (with --context), existing (a running cluster), or auto (Docker if it is available and the system has an image, otherwise local).',
    scope: 'run',
    campaign: 'none',
    format: ({ world }) => world,
  },
  // The world adds these two to the `reproduce` line, since a plan is not tied to one cluster.
  context: { ...kubernetesOptions.context, scope: 'run', campaign: 'none', format: null },
  helperImage: { ...kubernetesOptions.helperImage, scope: 'run', campaign: 'none', format: null },
  nodes: {
    kind: 'number',
    char: 'n',
    min: 1,
    max: 2000,
    group: 'System',
    description:
      'Number of nodes; at most 49 outside the simulator. Default: 5, unless the system specifies another number.',
    scope: 'system',
    campaign: 'varied',
    format: ({ nodes }, system) => (nodes === getDefaultNodes(system) ? undefined : nodes),
  },
  rtt: {
    kind: 'text',
    group: 'System',
    valueName: 'DURATION',
    description: 'Round trip between any two nodes, such as 20ms, in the local and docker worlds.',
    scope: 'run',
    campaign: 'none',
    format: ({ geography }) => geography && !('regions' in geography) && `${geography.rttMs}ms`,
  },
  regions: {
    kind: 'text',
    group: 'System',
    valueName: 'NAME',
    description: 'Regions of the nodes: zones, continent, world, or a JSON file of round trips.',
    excludes: ['rtt'],
    scope: 'run',
    campaign: 'none',
    format: ({ geography }) => geography && 'regions' in geography && geography.name,
  },
  concurrency: {
    kind: 'number',
    char: 'c',
    min: 1,
    max: 10_000,
    group: 'Workload',
    description: 'Number of clients, each with one operation in flight.',
    fallback: defaultLoad.concurrency,
    scope: 'run',
    campaign: 'varied',
    format: ({ concurrency }) => concurrency,
  },
  rate: {
    kind: 'number',
    min: 0,
    group: 'Workload',
    description:
      'Operations per second, sent on schedule even if responses are late (open loop). With 0, each client waits for its previous response (closed loop). A simulated program gets 50 by default.',
    fallback: defaultLoad.rate,
    scope: 'run',
    campaign: 'varied',
    format: ({ rate }) => rate,
  },
  time: {
    kind: 'text',
    char: 't',
    group: 'Workload',
    valueName: 'DURATION',
    description:
      'Duration of the workload and the fault injection, such as 2m. For the workload api, it sets the number of rounds. Default: 30s.',
    scope: 'run',
    campaign: 'varied',
    format: ({ timeMs }) => (timeMs === defaultTimeMs ? undefined : formatDuration(timeMs)),
  },
  ops: {
    kind: 'number',
    min: 0,
    group: 'Workload',
    description: 'Stop after this many operations; 0 means no limit.',
    fallback: 0,
    scope: 'run',
    campaign: 'varied',
    format: ({ ops }) => ops,
  },
  keys: {
    kind: 'number',
    min: 1,
    max: 10_000,
    group: 'Workload',
    description: 'Number of keys in use at a time.',
    fallback: defaultLoad.keys,
    scope: 'run',
    campaign: 'varied',
    format: ({ keys }) => keys,
  },
  opsPerKey: {
    kind: 'number',
    min: 1,
    group: 'Workload',
    description: 'Operations on a key before a new key replaces it.',
    fallback: 200,
    scope: 'run',
    campaign: 'varied',
    format: ({ opsPerKey }) => opsPerKey,
  },
  valueSizes: {
    kind: 'several',
    group: 'Workload',
    valueName: 'BYTES',
    description:
      "Write texts of up to these sizes in place of some numbers, such as 0,300,5000, or none. Default: the system's `valueSizes`.",
    scope: 'run',
    campaign: 'none',
    format: formatValueSizes,
  },
  readRatio: {
    kind: 'ratio',
    group: 'Workload',
    valueName: 'RATIO',
    description: 'Fraction of operations that are reads, such as 0.9 or 90%.',
    fallback: defaultLoad.readRatio,
    scope: 'run',
    campaign: 'varied',
    format: ({ readRatio }) => readRatio,
  },
  timeout: {
    kind: 'text',
    group: 'Workload',
    valueName: 'DURATION',
    description: 'Client timeout. An operation that times out is indeterminate.',
    fallback: '2s',
    scope: 'system',
    campaign: 'varied',
    format: ({ timeoutMs }) => formatDuration(timeoutMs),
  },
  viaBalancer: {
    kind: 'text',
    values: [...policies, ...Object.keys(balancerPrograms)],
    group: 'System',
    valueName: 'POLICY',
    description:
      'Send requests through a load balancer: the bundled one with this policy, or an installed HAProxy or nginx. Only in the local and docker worlds.',
    scope: 'run',
    campaign: 'varied',
    format: ({ viaBalancer }) => viaBalancer,
  },
  nemesis: {
    kind: 'text',
    group: 'Fault',
    valueName: 'FAULTS',
    accepts: 'objects',
    description:
      'Faults to inject, comma-separated: names (partition, latency), variants (kill:leader), ' +
      'roles (kill:db, partition:web/db), nodes (kill:web-2), all, none or default; ' +
      'a minus sign leaves a fault out (all,-power); ' +
      'or a schedule, as an array like that of --nemesis-file. See `dtest list faults`. ' +
      'In a quorum, the default isolates the node that accepts writes until another takes over, ' +
      'injects partition,kill at random, and finally restarts all nodes if they store data. ' +
      'It adds ambush if the system reports its leader. ' +
      'With --world sim or --nemesis-interval it is partition,kill. ' +
      'A system with roles gets faults for each role.',
    scope: 'run',
    campaign: 'none',
    format: formatNemesisFlag,
  },
  nemesisInterval: {
    kind: 'text',
    group: 'Fault',
    valueName: 'DURATION',
    description:
      'Mean time between the starts of two faults. Default: 5s; 10s in Kubernetes, half as long for the default faults of roles, and longer with --mode liveness.',
    scope: 'run',
    campaign: 'varied',
    format: formatNemesisIntervalFlag,
  },
  nemesisIntensity: {
    kind: 'text',
    values: intensities,
    group: 'Fault',
    valueName: 'LEVEL',
    description:
      'Severity of delays, clock errors and resource limits. Default: random for each fault.',
    scope: 'run',
    campaign: 'varied',
    format: ({ nemesisIntensity }) => nemesisIntensity,
  },
  upgradeTo: {
    kind: 'list',
    group: 'Fault',
    valueName: 'NAME=VALUE',
    accepts: 'record',
    description:
      'Target version of the upgrade fault: image=app:2 in Docker or Kubernetes, or a setting of the system. Repeatable.',
    scope: 'run',
    campaign: 'none',
    format: formatUpgradeFlag,
  },
  nemesisFile: {
    kind: 'text',
    excludes: ['nemesis', 'nemesisInterval'],
    group: 'Fault',
    valueName: 'FILE',
    description:
      'Fault schedule (.json, .ts or .js) with the faults, times and target nodes. Replaces --nemesis.',
    scope: 'run',
    campaign: 'none',
    format: formatNemesisFileFlag,
  },
  mode: {
    kind: 'text',
    values: ['safety', 'liveness'],
    group: 'Simulation',
    description:
      'safety: faults may affect any node, and no response may be wrong. liveness (simulator only): faults spare a majority, which must keep making progress.',
    fallback: 'safety',
    scope: 'run',
    campaign: 'varied',
    format: ({ mode }) => mode,
  },
  date: {
    kind: 'text',
    group: 'Simulation',
    valueName: 'DATE',
    description:
      'When the simulated wall clocks start, such as 2027-03-01 or 2027-03-01T14:30Z. Default for external programs: the next midnight in UTC.',
    scope: 'run',
    campaign: 'varied',
    format: ({ conditions }) => conditions?.clocks.date,
  },
  invariants: {
    kind: 'text',
    values: ['on', 'off'],
    group: 'Simulation',
    description:
      'Check internal node invariants, and fail at the first violation. With off, check only externally visible behavior. Simulator only.',
    fallback: 'on',
    scope: 'run',
    campaign: 'varied',
    format: ({ invariants }) => invariants,
  },
  swarm: {
    kind: 'text',
    values: ['on', 'wide', 'off'],
    group: 'Simulation',
    description:
      'Swarm testing. on: the seed also chooses the node count, ' +
      'timeouts and settings that you do not set and, with --nemesis all, ' +
      'a subset of the faults. wide: it also chooses the client load. ' +
      'System files and databases keep their node count and, except for simulated programs, their timeout.',
    fallback: 'off',
    scope: 'run',
    campaign: 'varied',
    format: null,
  },
  reads: {
    kind: 'text',
    values: readsSetting.values,
    group: 'System',
    valueName: 'MODE',
    description: readsSetting.summary,
    scope: 'system',
    campaign: 'varied',
    format: null,
  },
  forward: {
    kind: 'text',
    values: forwardSetting.values,
    group: 'System',
    description: forwardSetting.summary,
    scope: 'system',
    campaign: 'varied',
    format: null,
  },
  transport: {
    kind: 'text',
    values: transportSetting.values,
    group: 'System',
    description: `${transportSetting.summary} Only in the local and docker worlds. Default: ${defaultTransport}.`,
    scope: 'system',
    campaign: 'varied',
    format: null,
  },
  set: {
    kind: 'list',
    group: 'System',
    valueName: 'NAME=VALUE',
    accepts: 'record',
    description:
      'Change a setting of the system. `dtest list SYSTEM` shows its settings. Repeatable.',
    scope: 'system',
    campaign: 'none',
    format: formatSetFlag,
  },
  ...runCheckerOptions,
  threshold: {
    kind: 'list',
    group: 'Checker',
    valueName: 'LIMIT',
    description:
      "Performance limit, such as 'p99<50ms', 'throughput>500' or 'errors<1%'. If it is missed, dtest exits with code 3. Repeatable.",
    scope: 'run',
    campaign: 'none',
    format: ({ thresholds }) => thresholds,
  },
  expectedExit: {
    kind: 'list',
    group: 'Checker',
    valueName: 'EXIT',
    description:
      "A node exit that does not make the run invalid: an exit code (3), a signal (SIGABRT), text in the last log lines ('lost leadership'), or any. Repeatable.",
    scope: 'promise',
    campaign: 'varied',
    format: ({ expectedExits }) => expectedExits,
  },
  logViolation: {
    kind: 'list',
    group: 'Checker',
    valueName: 'REGEX',
    description:
      "A regular expression that makes the run invalid if a line of a node's log matches it, such as 'replica diverged'. Repeatable.",
    scope: 'promise',
    campaign: 'none',
    format: ({ logViolations }) => logViolations,
  },
  failFast: {
    kind: 'switch',
    group: 'Execution',
    description:
      'Stop at the first violation, also with --time or --ops and for a simulated protocol.',
    scope: 'run',
    campaign: 'none',
    format: (plan) => plan.failFast === true || (plan.stopsEarly === true && !mayStopEarly(plan)),
  },
  fullRun: {
    kind: 'switch',
    excludes: ['failFast'],
    group: 'Execution',
    description:
      'Continue after a violation. That is the default for a simulated protocol, and with --time, --ops or --threshold.',
    scope: 'run',
    campaign: 'none',
    format: (plan) => mayStopEarly(plan) && plan.stopsEarly !== true,
  },
  seed: {
    kind: 'number',
    min: 0,
    group: 'Execution',
    description:
      'Random seed for operations and faults. In the simulator, the same seed reproduces the same run. Default: random.',
    scope: 'run',
    campaign: 'none',
    format: ({ seed }) => seed,
  },
  store: { ...storeOption, scope: 'run', campaign: 'none', format: null },
  keep: {
    kind: 'switch',
    group: 'Execution',
    description: 'Leave the cluster running afterwards. `dtest clean` removes it.',
    scope: 'run',
    campaign: 'none',
    format: null,
  },
});

/** The run options as a caller passes them. */
export type RunFlags = Given<typeof runOptions>;

/** The validated run options, with their defaults. */
export type RunChoices = Completed<typeof runOptions>;

export const defaultRunOptions: RunChoices = validateOptions(runOptions, {});

type TestOptionName = {
  [Name in keyof typeof runOptions]: (typeof runOptions)[Name]['scope'] extends 'run'
    ? never
    : Name;
}[keyof typeof runOptions];

/** The options that say which system is tested and what it promises. They are the same for every command. */
export const testOptions = Object.fromEntries(
  Object.entries(runOptions).filter(([, { scope }]) => scope !== 'run'),
) as Pick<typeof runOptions, TestOptionName>;

export type TestFlags = Given<typeof testOptions>;
