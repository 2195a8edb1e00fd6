// Lists what a user has asked for, from the options and the system file alone.
import { hasLogs } from '../core/cluster/world-traits.ts';
import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import type { OpName } from '../core/history/event.ts';
import type { Plan, Results } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import {
  type Obligation,
  type RecordEntry,
  createUntried,
  declarationNames,
  listOpen,
  nameSize,
  oblige,
} from '../core/verdict/obligations.ts';
import { faultAliases } from '../nemesis/catalog.ts';
import { isAvailableIn } from '../core/faults/mechanisms.ts';
import { getProcedure } from '../runner/procedure.ts';
import { getNemeses } from './registry/parts.ts';
import { hasAllFaults, namesFault } from './nemesis-choice.ts';
import type { ResolvedTest } from './resolve-test.ts';
import { listNamedSizes } from './value-sizes.ts';
import { removeExcludedFaults } from './excluded-faults.ts';
import { whyFaultUnsupported } from './worlds/compatibility.ts';

/** `plan` is that of any seed. It supplies the world, the size of the cluster and the canonical names of the faults. */
export function listObligations(test: ResolvedTest, plan: Plan): Obligation[] {
  const sizes = listNamedSizes(test.parts, test.choices.valueSizes);
  return [
    ...listFaults(test, plan),
    ...listClaimedFaults(test, plan),
    ...listDeclarations(test.parts.system, plan),
    ...sizes.map((size) => oblige('size', nameSize(size), 'no run wrote one')),
  ];
}

/** Lists the operations that the workload must send, unless the options or a user's generator rule some out. */
export function listWorkloadOperations({ parts, choices }: ResolvedTest): readonly OpName[] {
  const { workload, system } = parts;
  const isOneSided = choices.readRatio === 0 || choices.readRatio === 1;
  if (isOneSided || workload.hasCustomGenerator === true) return [];
  return workload.operations.filter((op) => system.driver.operations.includes(op));
}

/** Lists what a single run owes. */
export function listRunObligations(test: ResolvedTest, plan: Plan): Obligation[] {
  const reason = 'the run ended before it was sent; run longer';
  // One seed of a swarm has only some of the faults. Its campaign answers for the others.
  const isDrawn = ({ kind, name }: Obligation): boolean =>
    kind !== 'fault' ||
    test.choices.swarm === 'off' ||
    plan.nemesis.some((each) => namesFault(each, name)) ||
    !isClaimed(name);
  const isClaimed = (name: string): boolean => test.parts.system.traits.mustSurvive.includes(name);
  return [
    ...listWorkloadOperations(test).map((op) => oblige('operation', op, reason)),
    ...listObligations(test, plan).filter(isDrawn),
  ];
}

/**
 * Lists what the replay of a run owes. It repeats the recorded operations and faults, so it must not pass
 * for lack of one that made the run inconclusive. A failed run may simply have ended before that was due.
 */
export function listReplayObligations(
  system: System,
  plan: Plan,
  original: Results | undefined,
): Obligation[] {
  const record = original?.valid === 'unknown' ? (original.exercised?.obligations ?? []) : [];
  const open = listOpen(record).filter(
    ({ isRequired, kind }) => isRequired && kind !== 'declaration',
  );
  return [...open, ...listDeclarations(system, plan)];
}

/** The faults of `all` are owed only together, because many have no effect on a given system. */
function listFaults({ parts, choices }: ResolvedTest, plan: Plan): Obligation[] {
  const { nemesis = 'default', schedule } = choices;
  // Each run answers for its own default faults, and for its schedule.
  if (nemesis.trim() === 'default' || schedule !== undefined) return [];
  const known = getNemeses(parts.system);
  const text = nemesis
    .split(',')
    .map((fault) => resolveAlias(fault.trim(), plan, known))
    .join();
  const reason = 'no conclusive run injected it';
  const isNamed = (kind: string): boolean => !namesFault(text, 'all') || namesFault(text, kind);
  const isVariant = (kind: string, word: string): boolean =>
    known[kind]?.variants.includes(word) === true;
  return plan.nemesis.flatMap((name) => {
    const [kind = name, ...details] = name.split(':');
    const isAimed = details.length > 1 || details.some((each) => !isVariant(kind, each));
    if (isAimed) return oblige('fault', name, 'it had no effect in any conclusive run');
    if (details.length > 0 && namesFault(text, name)) return oblige('fault', name, reason);
    return { kind: 'fault', name: kind, isRequired: isNamed(kind), reason };
  });
}

/** The faults of `mustSurvive` are owed unless the user has chosen the faults, or has left these out. */
function listClaimedFaults({ parts, choices }: ResolvedTest, { world }: Plan): Obligation[] {
  const { nemesis = 'default', schedule } = choices;
  const isChosen =
    schedule !== undefined || !(nemesis.trim() === 'default' || hasAllFaults(nemesis));
  if (isChosen || getProcedure(parts.workload).planner !== undefined) return [];
  const known = getNemeses(parts.system);
  const claimed = parts.system.traits.mustSurvive.flatMap((kind) => {
    const fault = known[kind];
    return fault === undefined ? [] : { nemesis: fault, variants: fault.variants };
  });
  return removeExcludedFaults(claimed, nemesis, known).map(({ nemesis: fault }) => {
    const why = isAvailableIn(world, fault)
      ? (whyFaultUnsupported(parts.system, fault.name, world) ?? 'no conclusive run injected it')
      : `--world ${world} lacks it`;
    return oblige(
      'fault',
      fault.name,
      `\`mustSurvive\` names it, but ${why}; --nemesis chooses other faults`,
    );
  });
}

/** Replaces an alias, such as `latency`, with the first of its faults that the plan has. */
function resolveAlias(
  fault: string,
  plan: Plan,
  known: Readonly<Record<string, CompleteNemesis>>,
): string {
  const [kind = fault, ...details] = fault.split(':');
  if (Object.hasOwn(known, kind)) return fault;
  const planned = new Set(plan.nemesis.map((name) => name.split(':')[0]));
  const target = faultAliases[kind]?.find((each) => planned.has(each.split(':')[0]));
  return [target ?? kind, ...details].join(':');
}

/** The other fields of a system file either start the nodes, or relax a check. */
function listDeclarations({ traits, launch, simulation }: System, plan: Plan): Obligation[] {
  const { term, hash } = traits.leaderReports ?? {};
  const declare = (name: string, reason: string): Obligation => oblige('declaration', name, reason);
  const logs = hasLogs(plan) ? (launch.logs ?? []) : [];
  // For a protocol, dtest itself sets `leaderReports`, whether or not the protocol has terms.
  const comparesReports = plan.nodes > 1 && simulation === undefined;
  return [
    ...(comparesReports && hash !== undefined
      ? [declare(declarationNames.hashes, hashAdvice)]
      : []),
    ...(comparesReports && term === 'election'
      ? [declare(declarationNames.terms, termAdvice)]
      : []),
    ...(plan.checkerOptions?.staleReads === 'followers'
      ? [declare(declarationNames.leaderReads, 'no node that served one claimed to lead')]
      : []),
    ...logs.map((each) => declare(declarationNames.logs(each), 'no node had one; correct `logs`')),
  ];
}

/** Lists the declarations of a system that only a run or a campaign tests, for the record of another command. */
export function listDeclarationsOfRuns({
  traits,
  simulation,
}: Pick<System, 'traits' | 'simulation'>): RecordEntry[] {
  const { term, hash } = simulation === undefined ? (traits.leaderReports ?? {}) : {};
  return [
    ...(hash === undefined ? [] : [declarationNames.hashes]),
    ...(term === 'election' ? [declarationNames.terms] : []),
    ...traits.mustSurvive.map((fault) => `surviving ${fault}`),
  ].map((name) => createUntried(name, 'dtest run tests that declaration', 'declaration'));
}

const hashAdvice =
  '`leaderReports` declares them, but no two nodes reported a `stateHash` for one `appliedIndex`';
const termAdvice = '`leaderReports` declares them, but no leader reported a `term`';
