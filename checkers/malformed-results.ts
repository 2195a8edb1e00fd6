// A checker gives up on a result that it cannot parse. But if other results of the same operation are
// well-formed, the checker fits the history, and the system has returned something impossible.
import type { CheckContext, Checker } from '../core/verdict/checker.ts';
import { type OpEvent, isFaultEvent } from '../core/history/event.ts';
import { isLargeInteger } from '../core/exact-json.ts';
import { type History, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import {
  createEventTimeFormatter,
  createTally,
  createVerdict,
  formatKeySuffix,
  truncateValue,
} from './violations.ts';
import { formatValue } from './models/value.ts';
import { isCompaction } from './watch.ts';
import { attachEvidence } from '../core/verdict/attach-evidence.ts';

/** What the successful results of some operations must look like. */
interface ResultShape {
  readonly ops: readonly string[];
  readonly expected: string;
  readonly accepts: (value: Json) => boolean;
  /** Whether a malformed result still shows that the checker fits. */
  readonly resembles?: (value: Json) => boolean;
}

const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);
/** A number that a checker cannot represent is its own limit, and no evidence. */
const isNumber = (value: unknown): boolean => typeof value === 'number' || isLargeInteger(value);

const list: ResultShape = { ops: ['read', 'drain'], expected: 'a list', accepts: isList };
const number: ResultShape = { ops: ['read', 'acquire'], expected: 'a number', accepts: isNumber };
const flag: ResultShape = {
  ops: ['add', 'remove'],
  expected: 'true or false',
  accepts: (value) => typeof (isList(value) ? value[1] : value) === 'boolean',
};
const steps: ResultShape = {
  ops: ['txn', 'read'],
  expected: 'the steps of a transaction',
  accepts: (value) => isList(value) && value.every(isList),
};
const changes: ResultShape = {
  ops: ['watch'],
  expected: 'a list of changes',
  accepts: (value) => steps.accepts(value) || isCompaction(value),
};
const listSteps: ResultShape = {
  ops: ['txn'],
  expected: 'steps whose reads return lists',
  accepts: (value) =>
    isList(value) &&
    value.every(
      (step) => isList(step) && ((step[0] !== 'r' && step[0] !== 'read') || isList(step[2] ?? [])),
    ),
};
const balances: ResultShape = {
  ops: ['read', 'read-accounts'],
  expected: 'a balance for each account',
  accepts: (value) =>
    value !== null && typeof value === 'object' && Object.values(value).every(isNumber),
  resembles(value) {
    const present = Object.values(value ?? {}).filter((balance) => balance !== null);
    return present.length > 0 && present.every(isNumber);
  },
};

/** By checker or model. The others accept any value, or already treat a strange one as a violation. */
const resultShapes: Readonly<Record<string, readonly ResultShape[]>> = {
  bank: [balances],
  'set-full': [list],
  'total-queue': [list],
  'unordered-queue': [list],
  'counter-bounds': [number],
  'convergent-counter': [number],
  monotonic: [number],
  'list-append': [listSteps],
  'rw-register': [steps],
  isolation: [steps],
  'long-fork': [steps],
  watch: [changes],
  'append-list': [list],
  'whole-set': [list],
  'boolean-set': [flag],
  'boolean-whole-set': [flag, list],
  'fenced-mutex': [number],
  'multi-register': [steps],
};

/** Makes a malformed result a violation that hides no other one. `name` is that of the checker or its model. */
export function withMalformedResults(checker: Checker, name = checker.name): Checker {
  const shapes = resultShapes[name];
  if (shapes === undefined) return checker;
  return {
    ...checker,
    check(history, context) {
      const review = (verdict: Verdict): Verdict | Promise<Verdict> => {
        const odd = verdict.valid === 'unknown' ? findOddResults(history, shapes) : [];
        return odd.length === 0
          ? verdict
          : checkOthers(checker, { history, context, odd, verdict });
      };
      const verdict = checker.check(history, context);
      return verdict instanceof Promise ? verdict.then(review) : review(verdict);
    },
  };
}

interface OddResult {
  readonly event: OpEvent;
  readonly expected: string;
  /** False if the recorder or the choice of checker may be at fault. */
  readonly isViolation: boolean;
}

function findOddResults(history: History, shapes: readonly ResultShape[]): readonly OddResult[] {
  return shapes.flatMap((shape) => {
    const { ops, expected, accepts, resembles } = shape;
    const odd: OpEvent[] = [];
    let isConfirmed = false;
    for (const event of history.events()) {
      if (isFaultEvent(event) || event.phase !== 'ok' || !ops.includes(event.op)) continue;
      // An empty collection or counter may be read as null.
      if (event.value === null && event.op === 'read' && shape !== balances) continue;
      const isWellFormed = accepts(event.value);
      if (!isWellFormed) odd.push(event);
      isConfirmed ||= isWellFormed ? showsData(event) : resembles?.(event.value) === true;
    }
    // After an update, null may only mean that the client did not record the result.
    return odd.map((event) => ({
      event,
      expected,
      isViolation: isConfirmed && (event.value !== null || shape === balances),
    }));
  });
}

/** Results without data have the same shape in many workloads. */
function showsData({ op, value }: OpEvent): boolean {
  if (op !== 'txn' || !isList(value)) return value !== null;
  return value.some(
    (step) => isList(step) && (step[0] === 'r' || step[0] === 'read') && step[2] !== null,
  );
}

interface UndecidedCheck {
  readonly history: History;
  readonly context: CheckContext | undefined;
  readonly odd: readonly OddResult[];
  readonly verdict: Verdict;
}

/** Checks the history with the odd operations as indeterminate, and adds them to its violations. */
async function checkOthers(
  checker: Checker,
  { history, context, odd, verdict }: UndecidedCheck,
): Promise<Verdict> {
  const indexes = new Set(odd.map(({ event }) => event.index));
  const events = Array.from(history.events(), (event) =>
    isFaultEvent(event) || !indexes.has(event.index)
      ? event
      : { ...event, phase: 'info' as const, value: null },
  );
  const others = await checker.check({ events: () => events }, context);
  const at = createEventTimeFormatter(operationsOf(history));
  const malformed = createTally();
  for (const { event, expected } of odd.filter(({ isViolation }) => isViolation)) {
    const { process, op, value, index } = event;
    malformed.add({
      severity: -index,
      message: `the ${op}${formatKeySuffix(event)} by process ${process} returned ${formatValue(value)} at ${at(event)}, instead of ${expected}`,
      events: [event],
      evidence: { index, value: truncateValue(value) },
    });
  }
  const first = malformed.worst();
  if (first === undefined) return others.valid === 'invalid' ? others : verdict;
  if (others.valid !== 'invalid') {
    return createVerdict({
      checker: checker.name,
      violations: { malformed },
      inconclusiveReasons: [],
      validSummary: '',
    });
  }
  // No isolation level allows a malformed result.
  const { levels: _, ...details } = others.details ?? {};
  const summary = `${first.message}; without that, ${others.summary}`;
  const added = { malformed: malformed.details() };
  const combined = { ...others, summary, details: { ...details, ...added } };
  const { evidence } = others;
  if (evidence === undefined) return combined;
  return attachEvidence(combined, { ...evidence, groups: { ...evidence.groups, ...added } });
}
