import type { Checker } from '../../core/verdict/checker.ts';
import type { History } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { attempt } from '../attempt.ts';
import { maxExamples, inconclusive } from '../violations.ts';
import { formatValue } from '../models/value.ts';
import { type Work, runWithinLimits } from '../work.ts';
import { defaultCycleSteps } from './cycle-search.ts';
import { estimateGraphCost } from './dependency-graph.ts';
import { type Explainer, cycleEvidence, describeTransaction } from './evidence.ts';
import { type Anomalies, createAnomalyCollector, createTransactionVerdict } from './verdict.ts';
import { indexLastWrites } from './last-writes.ts';
import {
  type Level,
  findLevelsLeft,
  parseLevel,
  levels,
  listImpliedLevels,
  needsRealTime,
} from './levels.ts';
import { forEachUpdate } from './register-access.ts';
import { versionSources } from './register-order.ts';
import { type FaultyRead, classifyReads, listInvolved } from './register-reads.ts';
import { describeFaultyRead, formatRegisterKey } from './register-format.ts';
import { type Registers, initial, noTransaction, readRegisters } from './registers.ts';
import {
  type FoundCycles,
  type KnownVersions,
  findCycles,
  isCyclic,
  buildFullGraph,
} from './rw-cycles.ts';
import { type Proof, type SharedProofs, isBasic, proveLevel } from './rw-proof.ts';
import { createRegisterExplainer } from './rw-explainer.ts';
import { micro } from './transaction.ts';
import { checkRegisterOtv } from './vanished.ts';
import { type VersionReason, createVersionEdges, versionReasons } from './version-edges.ts';
import type { Accesses } from './weak-order.ts';
import { addLevelsThatHold } from './weaker-levels.ts';
import { findWriteCycles } from './write-cycles.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';

/** Assumptions that a user may make about a database, named as in Elle. */
export const assumptions = {
  /** Each key is linearizable: its versions follow each other in real time. */
  'linearizable-keys': 'realtime',
  /** Each key is sequentially consistent: every process sees its versions in one order. */
  'sequential-keys': 'process',
  /**
   * A transaction that reads a key and writes it replaces the version that it read. This is always
   * assumed.
   */
  'wfr-keys': 'update',
} as const satisfies Readonly<Record<string, VersionReason>>;

export interface RwRegisterOptions {
  /** The isolation level that the system guarantees. Default: `strict-serializable`. */
  readonly consistency?: string;
  /** The initial value of all registers. Default: null. */
  readonly init?: Json;
  /** Per-key guarantees to assume: `linearizable-keys`, `sequential-keys`. Default: none. */
  readonly assume?: readonly string[];
  /**
   * Whether the order of different processes' events is arbitrary. No anomaly or level that
   * depends on real time is then reported. Default: false.
   */
  readonly lacksRealTime?: boolean;
}

const defaultLevel: Level = 'strict-serializable';

/**
 * Checks transactions on registers: `txn` of `["r", key, value]` and `["w", key, value]`. Each
 * value must be written only once to a key, so that a read names its write. The order in which the
 * values of a key were written has to be inferred. This gives dependencies and the anomalies of
 * Adya, after Elle (Kingsbury & Alvaro, VLDB 2020, section 5). If these rule nothing out, the
 * checker searches for an order of all transactions that explains every read. A `valid` means that
 * there is one.
 */
export function rwRegister(options: RwRegisterOptions = {}): Checker {
  const { consistency = defaultLevel, init = null, assume = [], lacksRealTime = false } = options;
  const level = parseLevel(consistency);
  const assumed = assume.map(parseAssumption);
  return {
    name: 'rw-register',
    summary: `one order of the transactions explains every read of the registers as ${level} demands`,
    isIrrevocable: () => true,
    check(history, context = {}) {
      const { maxSteps: steps = defaultCycleSteps } = context;
      const work = checkRwRegister(history, { level, init, assumed, steps, lacksRealTime });
      return runWithinLimits('rw-register', context, work);
    },
  };
}

function parseAssumption(name: string): VersionReason {
  const found = Object.entries(assumptions).find(([each]) => each === name);
  if (found !== undefined) return found[1];
  const names = Object.keys(assumptions).join(', ');
  throw new Error(`expected an assumption, one of ${names}, got "${name}"`);
}

interface CheckSettings {
  readonly level: Level;
  readonly init: Json;
  readonly assumed: readonly VersionReason[];
  readonly steps: number;
  readonly lacksRealTime: boolean;
}

function* checkRwRegister(
  history: History,
  { level, init, assumed, steps, lacksRealTime }: CheckSettings,
): Work<Verdict> {
  const registers = yield* readRegisters(history, init);
  if (registers.problem !== null) return inconclusive('rw-register', registers.problem);
  const { external, faulty } = classifyReads(registers);
  const accesses = { registers, reads: external, writes: indexLastWrites(registers) };
  const anomalies = createAnomalyCollector();
  addFaults(registers, faulty, anomalies);
  addLostUpdates(accesses, anomalies);
  checkRegisterOtv(accesses, anomalies);
  yield { steps: 20 * registers.transactions.microKind.length };
  const quick = knownVersions(accesses, assumed, quickReasons);
  const fullGraph = buildFullGraph(accesses, quick);
  yield estimateGraphCost(fullGraph);
  let found = isCyclic(fullGraph)
    ? yield* findCycles(accesses, knownVersions(accesses, assumed), { steps, lacksRealTime })
    : noCycles(quick);
  const open = levelsLeft(anomalies, found);
  let proof: Proof = { kind: 'open', how: 'the reads of one transaction contradict each other' };
  if (open.has(level) && (faulty.length === 0 || isBasic(level))) {
    proof = yield* proveLevel(accesses, found.known, { level, open, steps });
    // Causal order may explain the violation where the search could not, but it takes longer to
    // follow.
    if (proof.kind !== 'proven' && found.known === quick) {
      found = yield* findCycles(accesses, knownVersions(accesses, assumed), {
        steps,
        lacksRealTime,
      });
    }
  }
  const hasReads = registers.transactions.microKind.includes(micro.read);
  const noReadsReasons = hasReads ? [] : ['no transaction with a read is known to have committed'];
  const explainer = createRegisterExplainer(accesses, found.known.edges);
  const verdict = createTransactionVerdict({
    checker: 'rw-register',
    consistency: level,
    transactions: registers.transactions,
    anomalies,
    cycles: found.searchResult,
    explainer,
    inconclusiveReasons: proof.kind === 'open' ? [...noReadsReasons, proof.how] : noReadsReasons,
    details: { keys: registers.transactions.keys.length, proof: { ...proof } },
  });
  const result = withProof(withInferred(verdict, registers, { found, explainer }), level, proof);
  if (result.valid === 'valid' && isBasic(level) && found.known !== quick && !lacksRealTime) {
    return yield* addPossibleWriteCycle(result, accesses, { known: found.known, steps });
  }
  if (result.valid !== 'invalid') return result;
  const candidates = [
    ...findLevelsLeft([...anomalies.found().keys(), ...found.searchResult.undecided]),
  ]
    .filter((each) => hasReads && each !== level && !(lacksRealTime && needsRealTime(each)))
    .filter((each) => faulty.length === 0 || isBasic(each));
  const holding = yield* proveLevels(accesses, new Set(candidates), { known: found.known, steps });
  return addLevelsThatHold(result, holding);
}

interface SearchBasis {
  readonly known: KnownVersions;
  readonly steps: number;
}

/** The verdict does not depend on the weaker levels, so each of their searches gets few steps. */
const baseStepsPerLevel = 20_000;
const stepsPerMicroOperation = 50;
/** Without this limit, each search of a long history would spend nearly all its steps at the violation. */
const maxStalledSteps = 200_000;

/** Returns the candidates that can be proved. The strongest are tried first, as they imply others. */
function* proveLevels(
  accesses: Accesses,
  candidates: ReadonlySet<Level>,
  { known, steps }: SearchBasis,
): Work<ReadonlySet<Level>> {
  const size = accesses.registers.transactions.microKind.length;
  const maxSteps = Math.min(steps, baseStepsPerLevel + stepsPerMicroOperation * size);
  const proven = new Set<Level>();
  const shared: SharedProofs = { orders: new Map() };
  for (const level of levels.toReversed()) {
    if (!candidates.has(level) || proven.has(level)) continue;
    const goal = { level, open: candidates, steps: maxSteps, maxStalledSteps };
    const proof = yield* proveLevel(accesses, known, goal, shared);
    if (proof.kind !== 'proven') continue;
    for (const implied of listImpliedLevels(level)) proven.add(implied);
  }
  return proven.intersection(candidates);
}

/**
 * Reads that return the values of different transactions for different keys show G0 only if the reads
 * are not stale, which the weakest levels do not promise. The verdict stays valid, and names the
 * assumption under which it would not.
 */
function* addPossibleWriteCycle(
  verdict: Verdict,
  accesses: Accesses,
  { known: { edges, certain }, steps }: SearchBasis,
): Work<Verdict> {
  for (const name of ['sequential-keys', 'linearizable-keys'] as const) {
    const reasons = new Set(certain).add(assumptions[name]);
    const { found } = yield* findWriteCycles(accesses, { edges, reasons, order: '' }, { steps });
    if (!found.has('G0')) continue;
    return {
      ...verdict,
      summary: `${verdict.summary}; with --assume ${name} the history shows a write cycle (G0)`,
      details: { ...verdict.details, writeCycleAssuming: name },
    };
  }
  return verdict;
}

const noCycles = (known: KnownVersions): FoundCycles => ({
  searchResult: { found: new Map(), shown: new Map(), undecided: new Set() },
  inferred: [],
  known,
});

function levelsLeft(anomalies: Anomalies, { searchResult }: FoundCycles): ReadonlySet<Level> {
  return findLevelsLeft([
    ...anomalies.found().keys(),
    ...searchResult.found.keys(),
    ...searchResult.shown.keys(),
  ]);
}

/** The reasons that are cheap to infer. */
const quickReasons: readonly VersionReason[] = ['update', 'seen', 'process', 'realtime'];

function knownVersions(
  accesses: Accesses,
  assumed: readonly VersionReason[],
  reasons: readonly VersionReason[] = versionReasons,
): KnownVersions {
  const edges = createVersionEdges();
  for (const reason of reasons) versionSources[reason](accesses, edges);
  return { edges: edges.build(), certain: new Set<VersionReason>(['update', ...assumed]) };
}

function addFaults(
  registers: Registers,
  faulty: readonly FaultyRead[],
  anomalies: Anomalies,
): void {
  for (const each of faulty) {
    const anomaly = each.fault === 'unrepeatable' ? 'internal' : each.fault;
    anomalies.add(anomaly, listInvolved(registers, each), () =>
      describeFaultyRead(registers, each),
    );
  }
}

/**
 * Two transactions replaced the same version, so one of them did not see the write of the other.
 */
function addLostUpdates(accesses: Accesses, anomalies: Anomalies): void {
  const { registers } = accesses;
  const { transactions, valueOf } = registers;
  const replacedBy = new Int32Array(registers.writer.length).fill(noTransaction);
  const firstOf = new Int32Array(transactions.keys.length).fill(noTransaction);
  forEachUpdate(accesses, (at, key, { before }) => {
    const [row, place] = before === initial ? [firstOf, key] : [replacedBy, before];
    const other = row[place] ?? noTransaction;
    row[place] = at;
    if (other === noTransaction) return;
    const [one, two] = [other, at].map((each) => describeTransaction(transactions, each));
    anomalies.add(
      'lost-update',
      [other, at],
      () =>
        `${one} and ${two} both read ${formatRegisterKey(registers, key)} as ${formatValue(valueOf(before))} and replaced it`,
    );
  });
}

/** Adds the cycles whose name is weaker than their edges suggest to the evidence. */
function withInferred(
  verdict: Verdict,
  { transactions }: Registers,
  { found, explainer }: { readonly found: FoundCycles; readonly explainer: Explainer },
): Verdict {
  const { evidence } = verdict;
  if (evidence?.kind !== 'cycles') return verdict;
  const drawn = evidence.cycles;
  const more = found.inferred.slice(0, maxExamples - drawn.length).flatMap((each) =>
    attempt(
      () => [cycleEvidence(transactions, explainer, each)],
      () => [],
    ),
  );
  return attachEvidence(verdict, { ...evidence, cycles: [...drawn, ...more] });
}

/** Adds the proof to a valid verdict. If there is no order, the verdict is invalid. */
function withProof(verdict: Verdict, level: Level, proof: Proof): Verdict {
  if (verdict.valid !== 'valid') return verdict;
  if (proof.kind === 'proven') return { ...verdict, summary: `${verdict.summary}, ${proof.how}` };
  return { ...verdict, valid: 'invalid', summary: `not ${level}: ${proof.how}` };
}
