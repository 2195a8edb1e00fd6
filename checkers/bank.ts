import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import type { Json, JsonObject } from '../core/json.ts';
import {
  createEventTimeFormatter,
  truncateValue,
  formatKeySuffix,
  maxExamples,
  groupByKey,
  describeUnsupportedOps,
  successOf,
  inconclusive,
  createVerdict,
  createTallies,
  type Tallies,
} from './violations.ts';
import { formatValue } from './models/value.ts';

export interface BankOptions {
  /** The expected total of all balances. Default: the total that most reads returned. */
  readonly total?: number;
  /** The exact accounts that every read must return, or `['any']` if they may change. Default: those of the first read. */
  readonly accounts?: readonly string[];
  /** Whether a negative balance is allowed. Default: it is a violation. */
  readonly negativeBalances?: 'forbid' | 'allow';
}

type Balances = readonly (readonly [string, number])[];

/** The violations so far. */
interface Analysis extends Tallies<'wrongTotal' | 'negative' | 'wrongAccounts'> {
  readonly at: (event: OpEvent) => string;
  readonly unreadable: OpEvent[];
  /** The total that each bank's reads were compared with. */
  readonly totals: Set<number>;
}

/** The total that every read of one bank must show. */
interface ExpectedTotal {
  readonly total: number;
  /** The origin of the total, as a clause that follows "but" in a violation. */
  readonly source: string;
}

/** In place of the names of the accounts: they may change. */
export const anyAccounts = 'any';

const readOps: readonly string[] = ['read', 'read-accounts'];

/** Setup operations, which must finish before the first read or preserve the total. */
const setupOps: readonly string[] = ['open-accounts'];

/**
 * Checks that transfers preserve the total of all balances. `transfer` takes `{ from, to, amount
 * }`; `read` and `read-accounts` return all balances, by account or as an array. An indeterminate
 * transfer does not affect the total. Each key is a separate bank. Time is linear in the balances
 * read. Based on Jepsen's `bank` test.
 */
export function bank(options: BankOptions = {}): Checker {
  const { total, negativeBalances = 'forbid' } = options;
  const summary =
    negativeBalances === 'forbid'
      ? 'every read saw the same total, and no balance below zero'
      : 'every read saw the same total';
  return {
    name: 'bank',
    summary,
    isIrrevocable: () => true,
    check(history) {
      const operations = operationsOf(history);
      const problem = describeUnsupportedOps(operations, ['transfer', ...readOps, ...setupOps]);
      if (problem !== null) return inconclusive('bank', problem);
      const tallies = createTallies('wrongTotal', 'negative', 'wrongAccounts');
      const { wrongTotal, wrongAccounts } = tallies;
      const analysis: Analysis = {
        at: createEventTimeFormatter(operations),
        ...tallies,
        unreadable: [],
        totals: new Set(),
      };
      const inconclusiveReasons: string[] = [];
      let reads = 0;
      for (const own of groupByKey(operations).values()) {
        const readable = checkReads(analysis, own, options);
        reads += readable;
        if (total === undefined && readable === 1) {
          inconclusiveReasons.push(
            'there was only one read, and no given total to compare it with',
          );
        }
      }
      return createVerdict({
        checker: 'bank',
        violations: negativeBalances === 'forbid' ? tallies : { wrongTotal, wrongAccounts },
        inconclusiveReasons: [...inconclusiveReasons, ...listInconclusiveReasons(reads, analysis)],
        validSummary: `${reads} reads: ${summary}`,
        details: { reads, unreadable: analysis.unreadable.length, totals: [...analysis.totals] },
      });
    },
  };
}

function listInconclusiveReasons(reads: number, { unreadable, at }: Analysis): string[] {
  const inconclusiveReasons: string[] = [];
  if (reads === 0) inconclusiveReasons.push('no read returned balances');
  const [malformed] = unreadable;
  if (malformed !== undefined) {
    inconclusiveReasons.push(
      `expected reads to return balances that are safe integers, got ${formatValue(malformed.value)} at ${at(malformed)}`,
    );
  }
  return inconclusiveReasons;
}

/** Checks the reads of one bank, and returns how many of them were readable. */
function checkReads(
  analysis: Analysis,
  operations: readonly Operation[],
  given: BankOptions,
): number {
  const reads = operations
    .flatMap((each) => {
      const read = successOf(each);
      return read && readOps.includes(read.op) ? { read, calledAt: each.invoke.index } : [];
    })
    .sort((one, other) => one.read.index - other.read.index);
  const readable: { read: OpEvent; balances: Balances; total: number }[] = [];
  for (const { read, calledAt } of reads) {
    const balances = parseBalances(read.value);
    const total = balances?.reduce((sum, [, balance]) => sum + balance, 0) ?? NaN;
    // Without a given total, a read of no accounts may have come before they were opened.
    const wereOpen = (readable[0]?.read.index ?? Infinity) < calledAt;
    const isUnclear = balances?.length === 0 && given.total === undefined && !wereOpen;
    if (balances === null || isUnclear || !Number.isSafeInteger(total))
      analysis.unreadable.push(read);
    else readable.push({ read, balances, total });
  }
  const expected =
    given.total === undefined
      ? inferTotal(readable.map(({ total }) => total))
      : { total: given.total, source: `${given.total} was expected` };
  if (readable.length > 0) analysis.totals.add(expected.total);
  const names = given.accounts ?? readable[0]?.balances.map(([account]) => account);
  const accounts = given.accounts?.join() === anyAccounts ? null : new Set(names);
  const firstWrong = readable.findIndex(({ total }) => total !== expected.total);
  // If the first reads are the minority, either they or all later ones are wrong. Only the change is certain.
  const change =
    given.total === undefined && firstWrong === 0
      ? readable.findIndex(({ total }) => total !== readable[0]?.total)
      : -1;
  for (const [at, { read, balances, total }] of readable.entries()) {
    const before = readable[at - 1];
    if (at === change && before !== undefined)
      reportChange(analysis, operations, before, { read, total });
    const difference = Math.abs(total - expected.total);
    const causes =
      at === firstWrong ? findTransfers(operations, readable[at - 1]?.read, read, difference) : [];
    if (at > change) checkTotal(analysis, [read, ...causes], total, expected);
    if (accounts !== null) checkAccounts(analysis, read, { balances, accounts });
    checkBalances(analysis, read, balances);
  }
  return readable.length;
}

/** The most frequent total; among equally frequent ones, the first that was read. */
function inferTotal(totals: readonly number[]): ExpectedTotal {
  let best = { total: 0, count: 0 };
  for (const [total, { length }] of Map.groupBy(totals, (each) => each)) {
    if (length > best.count) best = { total, count: length };
  }
  const source = `${best.count} of ${totals.length} reads saw ${best.total}; --total sets the true total`;
  return { total: best.total, source };
}

const maxTransfers = 3;

/**
 * Finds the last read with the right total, and the updates that may have taken effect between it
 * and the first wrong read. Transfers of exactly the difference are the likeliest cause.
 */
function findTransfers(
  operations: readonly Operation[],
  lastRight: OpEvent | undefined,
  wrong: OpEvent,
  difference: number,
): OpEvent[] {
  const since =
    operations.find(({ complete }) => complete === lastRight && complete !== undefined)?.invoke
      .index ?? 0;
  const updates = operations.filter(({ invoke, complete }) => {
    const isSettled = complete !== undefined && complete.phase !== 'info' && complete.index < since;
    const wasSent = complete?.reason !== 'unreachable';
    return !readOps.includes(invoke.op) && wasSent && !isSettled && invoke.index < wrong.index;
  });
  const matching = updates.filter(
    ({ invoke }) => (invoke.value as JsonObject | null)?.amount === difference,
  );
  const transfers = (matching.length > 0 ? matching : updates).slice(-maxTransfers);
  return [
    ...(lastRight === undefined ? [] : [lastRight]),
    ...transfers.map(({ invoke }) => invoke),
  ];
}

interface TotalRead {
  readonly read: OpEvent;
  readonly total: number;
}

function reportChange(
  { wrongTotal, at }: Analysis,
  operations: readonly Operation[],
  before: TotalRead,
  { read, total }: TotalRead,
): void {
  const causes = findTransfers(operations, before.read, read, Math.abs(total - before.total));
  wrongTotal.add({
    severity: -read.index,
    message: `the total${formatKeySuffix(read)} changed from ${before.total} at ${at(before.read)} to ${total} at ${at(read)}; --total sets the true total`,
    events: [...causes, read],
    evidence: {
      index: read.index,
      total,
      expected: before.total,
      balances: truncateValue(read.value),
    },
  });
}

/** Later wrong totals usually follow from the first, so the earliest is the most severe. */
function checkTotal(
  { wrongTotal, at }: Analysis,
  [read, ...causes]: readonly [OpEvent, ...OpEvent[]],
  total: number,
  { total: expected, source }: ExpectedTotal,
): void {
  if (total === expected) return;
  wrongTotal.add({
    severity: -read.index,
    message: `process ${read.process} read a total${formatKeySuffix(read)} of ${total} at ${at(read)}, but ${source}`,
    events: [...causes, read],
    evidence: { index: read.index, total, expected, balances: truncateValue(read.value) },
  });
}

/** A read that lacks an account was not an atomic snapshot. */
function checkAccounts(
  { wrongAccounts, at }: Analysis,
  read: OpEvent,
  { balances, accounts }: { readonly balances: Balances; readonly accounts: ReadonlySet<string> },
): void {
  const shown = new Set(balances.map(([account]) => account));
  const missing = [...accounts.difference(shown)];
  const strange = [...shown.difference(accounts)];
  if (missing.length + strange.length === 0) return;
  const clauses = [
    ...(missing.length > 0 ? [`without the accounts ${missing.slice(0, 8).join(', ')}`] : []),
    ...(strange.length > 0
      ? [`with the unexpected accounts ${strange.slice(0, 8).join(', ')}`]
      : []),
  ];
  wrongAccounts.add({
    severity: missing.length + strange.length,
    message: `process ${read.process} read balances${formatKeySuffix(read)} at ${at(read)} ${clauses.join(' and ')}`,
    events: [read],
    evidence: {
      index: read.index,
      missing: missing.slice(0, maxExamples),
      strange: strange.slice(0, maxExamples),
    },
  });
}

function checkBalances({ negative, at }: Analysis, read: OpEvent, balances: Balances): void {
  let lowest: readonly [string, number] | undefined;
  for (const each of balances) if (lowest === undefined || each[1] < lowest[1]) lowest = each;
  if (lowest === undefined || lowest[1] >= 0) return;
  const [account, balance] = lowest;
  negative.add({
    severity: -read.index,
    message: `process ${read.process} read a balance of ${balance} in account ${account}${formatKeySuffix(read)} at ${at(read)}`,
    events: [read],
    evidence: { index: read.index, account, balance },
  });
}

/** Parses a read's result into accounts and balances. Returns null if it is malformed. */
function parseBalances(value: Json): Balances | null {
  if (value === null || typeof value !== 'object') return null;
  const entries = Object.entries(value) as [string, Json][];
  const numbers = entries.every(([, balance]) => Number.isSafeInteger(balance));
  return numbers ? (entries as [string, number][]) : null;
}
