import { findMin } from '../core/collections/arrays.ts';
import { type History, type Operation, findRespondingNode } from '../core/history/history.ts';
import type { FaultDeclarations } from '../core/faults/fault-action.ts';
import type { StatusSample } from '../core/faults/nemesis.ts';
import { type Json, isObject } from '../core/json.ts';
import type { Plan, Results } from '../core/run/run.ts';
import { listKeys } from './evidence/accesses.ts';
import { type Member, isEssential } from './evidence/dependencies.ts';
import { parseName } from './evidence/json.ts';
import { type Counterexample, findCounterexample } from './evidence/witness.ts';
import type { Checked } from './findings.ts';
import { type RoleChange, listRoleChanges } from './roles.ts';
import type { Focus, RunTrace } from './trace.ts';
import type { TimelineEvent } from '../core/run/timeline.ts';
import type { NodePlan } from '../core/cluster/world-traits.ts';

/** Everything that is known about a failed run. Only the history and the verdict are required. */
export interface Records {
  readonly history: History;
  readonly results: Checked & Partial<Pick<Results, 'reason' | 'stats' | 'causes' | 'exercised'>>;
  readonly plan?:
    | (NodePlan &
        Pick<Plan, 'timeoutMs' | 'conditions' | 'roles' | 'faults'> &
        Partial<Pick<Plan, 'nodes' | 'concurrency'>>)
    | undefined;
  /** `originAt` is the wall-clock time at which the run's clock read 0. */
  readonly facts?: Readonly<Record<string, Json>>;
  readonly nemeses?: FaultDeclarations;
  readonly statusSamples?: readonly StatusSample[];
  readonly logs?: readonly { readonly node: string; readonly lines: Iterable<string> }[];
  readonly trace?: RunTrace;
  readonly timeline?: readonly TimelineEvent[];
  /** The statement of the invariant that was violated. */
  readonly rule?: string;
  /** The settings that differ from their defaults, as `name=value`. */
  readonly settings?: readonly string[];
}

/** The records, and where and when the damage occurred. Every source of steps selects by it. */
export interface Scene extends Records, Counterexample {
  /** The start of the first operation that the wrong result depends on; otherwise `toNs`, or the last fault. */
  readonly fromNs: number;
  /** When the damage first showed. Infinity if the violation is a property of the whole run. */
  readonly toNs: number;
  /** The nodes that served those operations, or that the violation names. */
  readonly nodes: ReadonlySet<string>;
  readonly focus: Focus;
  readonly roles: readonly RoleChange[];
  /** False if the history has no usable times, so that event indexes are shown. */
  readonly isTimed: boolean;
}

/** Locates the damage that the witness shows. Returns null unless the verdict is invalid. */
export function createScene(records: Records): Scene | null {
  const counterexample = findCounterexample(records);
  if (counterexample === null) return null;
  return locateDamage(
    records,
    counterexample,
    listRoleChanges(records.trace, records.statusSamples),
  );
}

export function locateDamage(
  records: Records,
  counterexample: Counterexample,
  roles: readonly RoleChange[],
): Scene {
  const { witness, violation, members, faults } = counterexample;
  const core = members.filter(isEssential).map(({ record }) => record);
  const symptoms = members.filter(({ isSymptom }) => isSymptom === true);
  const toNs = Math.min(
    witness.atNs ?? Infinity,
    ...symptoms.map(({ record }) => getEndNs(record)),
  );
  const fromNs = Math.min(toNs, findMin(core.map(({ invoke }) => invoke.timeNs)));
  // An invariant names the other nodes only in its message.
  const named = violation.kind === 'invariant' ? (witness.summary.match(/\bn\d+\b/gu) ?? []) : [];
  return {
    ...records,
    ...counterexample,
    fromNs: Number.isFinite(fromNs) ? fromNs : (faults.at(-1)?.begin.timeNs ?? 0),
    toNs,
    nodes: new Set(
      [witness.node, ...core.map(findRespondingNode), ...named].filter(
        (each) => each !== undefined,
      ),
    ),
    focus: createFocus(counterexample, core),
    roles,
    isTimed: hasTimes(records.history, members),
  };
}

/** A history without timestamps has event indexes as times, so no operation lasts a microsecond. */
function hasTimes(history: History, members: readonly Member[]): boolean {
  const lengths = members.flatMap(({ record: { invoke, complete } }) =>
    complete === undefined ? [] : complete.timeNs - invoke.timeNs,
  );
  if (lengths.length > 0) return lengths.some((lengthNs) => lengthNs >= 1000);
  const [, second] = history.events();
  return second === undefined || second.timeNs !== second.index;
}

function createFocus({ witness, followed }: Counterexample, core: readonly Operation[]): Focus {
  // An invariant reports keys, log positions and transactions only in its message.
  const find = (pattern: RegExp): string[] =>
    core.length > 0 ? [] : [...witness.summary.matchAll(pattern)].map(([, found = '']) => found);
  const positions = find(/\b(?:slot|index|entry) (\d+)/gu);
  const transfers = core.flatMap(({ invoke: { value } }) =>
    isObject(value) && typeof value.amount === 'number'
      ? [value.from, value.to].map((account) => ({
          key: parseName(account) ?? '',
          amount: value.amount,
        }))
      : [],
  );
  const keys = [
    ...new Set([
      ...core.flatMap(listKeys),
      ...transfers.map(({ key }) => key),
      ...find(/\bkey "?([\w:/-]+)/gu),
    ]),
  ].filter((key) => key !== '');
  const ofKey = (key: string): string => `(?:\\bkey |\\()${RegExp.escape(key)}(?![\\w/])`;
  const values = [
    ...followed.map(
      ({ key, value }) =>
        `${ofKey(key)}[^()]*?(?<![\\w/.#])(?<!term |view |epoch |slot |stamp )${RegExp.escape(JSON.stringify(value))}(?![\\w/.])`,
    ),
    ...transfers.map(({ key, amount }) => `${ofKey(key)}, -?${JSON.stringify(amount)}\\)`),
    ...positions.map((position) => `(?:#|\\bslot )${position}\\b`),
    ...find(/\b(n\d+\/\w{3})\w*\/\d+/gu).map((id) => RegExp.escape(id)),
  ];
  return {
    keys: [...keys, ...positions.map((position) => `#${position}`)],
    hasValue: createMatcher(values),
    hasKey: createMatcher(keys.map(ofKey)),
  };
}

function createMatcher(patterns: readonly string[]): (text: string) => boolean {
  const pattern = new RegExp(patterns.join('|'), 'u');
  return (text) => patterns.length > 0 && pattern.test(text);
}

/** Finds the first operation that shows the damage. */
export function findSymptom({ members }: Counterexample): Operation | undefined {
  const first = members.find(({ isSymptom }) => isSymptom);
  return (first ?? members.findLast(({ relevance }) => relevance === 'culprit'))?.record;
}

/** The time of an operation's completion, or of its invocation if it has none. */
export function getEndNs({ invoke, complete = invoke }: Operation): number {
  return complete.timeNs;
}

/** Whether the violation is a lack of progress, which no operation and no node's state exposed. */
export function isStall({ witness: { checker } }: Scene): boolean {
  return checker === 'liveness' || checker === 'recovery';
}

/** Whether the evidence says where or when the violation occurred. Otherwise any step would be a guess. */
export function isLocated(scene: Scene): boolean {
  return scene.witness.atNs !== null || scene.witness.node !== undefined || isStall(scene);
}
