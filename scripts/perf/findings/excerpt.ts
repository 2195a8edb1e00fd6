import type { EvidenceTransaction } from '../../../core/verdict/evidence.ts';
import { type History, type Operation, operationsOf } from '../../../core/history/history.ts';
import type { Json } from '../../../core/json.ts';
import { type Verdict, getEvidence, listCounterexamples } from '../../../core/verdict/verdict.ts';
import { listViolations, selectViolation } from '../../../diagnosis/evidence/violations.ts';

type ExcerptOperation = Omit<EvidenceTransaction, 'name'>;

/** The fields in which checker examples refer to an event by its index. */
const eventField =
  /^(index|known|lastMissed|enqueued|empty|first|again|.+(Index|Acquired|Released))$/;
const maxValueLength = 100;

/** Formats the operations that make up a run's violation, one per line. */
export function formatExcerpt({ parts = [] }: Verdict, history: History): readonly string[] {
  const verdict = parts.find(({ valid }) => valid === 'invalid');
  if (verdict === undefined) return [];
  return findEvidence(verdict, history)
    .toSorted((one, other) => one.callNs - other.callNs)
    .map(formatLine);
}

function findEvidence(verdict: Verdict, history: History): readonly ExcerptOperation[] {
  const [failure] = listCounterexamples(verdict);
  if (failure !== undefined) return failure.operations;
  const { summary } = selectViolation(verdict, listViolations(verdict));
  const example = Object.values(getEvidence(verdict).groups ?? {})
    .flatMap(({ examples }) => examples)
    .find(({ words }) => words === summary);
  const transactions = example?.transactions ?? [];
  const named = Object.entries<unknown>({ ...example }).filter(([field]) => eventField.test(field));
  const indexes = new Set(named.map(([, index]) => index));
  return operationsOf(history)
    .filter(
      ({ invoke, complete }) =>
        indexes.has(invoke.index) ||
        indexes.has(complete?.index ?? -1) ||
        transactions.some(
          ({ process, callNs }) => process === invoke.process && callNs === invoke.timeNs,
        ),
    )
    .map(toExcerptOperation);
}

function toExcerptOperation({ invoke, complete }: Operation): ExcerptOperation {
  const { process, node = null, op, key, value, timeNs } = invoke;
  const phase = complete?.phase === 'ok' || complete?.phase === 'fail' ? complete.phase : 'info';
  const asked = formatValue(value);
  const answer = formatValue(complete?.value ?? null);
  const words = [
    op,
    ...(key === undefined ? [] : [`key ${key}`]),
    ...(value === null || op === 'txn' ? [] : [asked]),
    ...(value === null || op === 'txn' || answer !== asked ? [`→ ${answer}`] : []),
  ];
  const returnNs = complete?.timeNs ?? null;
  return { process, node, phase, callNs: timeNs, returnNs, label: words.join(' ') };
}

function formatValue(value: Json): string {
  const text = JSON.stringify(value);
  if (text.length <= 2 * maxValueLength) return text;
  return `${text.slice(0, maxValueLength)}…${text.slice(-maxValueLength)}`;
}

function formatLine({ process, node, phase, callNs, returnNs, label }: ExcerptOperation): string {
  const seconds = (timeNs: number): string => (timeNs / 1e9).toFixed(4);
  const span = `${seconds(callNs)} to ${returnNs === null ? 'never' : seconds(returnNs)} s`;
  const client = `process ${process}${node === null ? '' : ` on ${node}`}`;
  return `${span.padEnd(22)}${client.padEnd(18)}${phase.padEnd(5)}${label}`;
}
