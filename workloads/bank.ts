import { type Op, isFaultEvent } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { checkedBy } from './checked-by.ts';
import { listWrittenKeys } from './final-reads.ts';
import { endless } from './generators/combinators.ts';
import { defineCase, fails, returns, succeeds } from './smoke-cases.ts';

const openingBalance = 100;
const maxAmount = 10;

/**
 * Transfers between accounts, and snapshot reads of all balances. A changed total exposes a
 * transaction that took effect partially or twice.
 */
export const bank: Workload = {
  name: 'bank',
  summary: 'transfers between accounts and reads of all balances, whose total must stay the same',
  operations: ['open-accounts', 'transfer', 'read-accounts'],
  reads: ['read-accounts'],
  setup: ['open-accounts'],
  smokeCases: (options) => [
    defineCase(
      'transfer 9 from an account with 5, then read it',
      [
        succeeds('open-accounts', { 0: 5 }),
        fails('transfer', { from: 0, to: 1, amount: 9 }),
        returns('read-accounts', [0], { 0: 5 }),
      ],
      options,
    ),
  ],
  generator: (options) => openAccounts({ options, accounts: accountsOf(options), isAsked: false }),
  finalReads: (options, history) =>
    listWrittenKeys(history, ({ op }) => (op === 'open-accounts' ? ['accounts'] : [])).map(
      (written) => ({ ...written, op: readOf(accountsOf(options)) }),
    ),
  ...checkedBy('bank', (options) => {
    const accounts = accountsOf(options);
    return { total: accounts.length * openingBalance, accounts: accounts.map(String) };
  }),
};

interface Bank {
  readonly options: WorkloadOptions;
  readonly accounts: readonly number[];
  /** Whether a client is opening the accounts now. */
  readonly isAsked: boolean;
}

function accountsOf({ keys }: Pick<WorkloadOptions, 'keys'>): readonly number[] {
  return Array.from({ length: Math.max(keys, 2) }, (_, account) => account);
}

/**
 * Opens the accounts before any other operation. An indeterminate attempt is retried: if both take
 * effect, the second resets all balances atomically, and the total is unchanged.
 */
function openAccounts(bank: Bank): OpGenerator {
  const self: OpGenerator = {
    next() {
      if (bank.isAsked) return { kind: 'pending', then: self };
      const balances = bank.accounts.map((account) => [account, openingBalance] as const);
      const op: Op = { op: 'open-accounts', value: Object.fromEntries(balances) };
      return { kind: 'op', draw: { op }, then: openAccounts({ ...bank, isAsked: true }) };
    },
    update(event) {
      if (isFaultEvent(event) || event.phase === 'invoke') return self;
      return event.phase === 'ok'
        ? generateTransfers(bank)
        : openAccounts({ ...bank, isAsked: false });
    },
  };
  return self;
}

function generateTransfers({ options, accounts }: Bank): OpGenerator {
  return endless((rng) => {
    if (rng.float() < options.readRatio) return readOf(accounts);
    const [from = 0, to = 0] = rng.shuffle(accounts);
    return { op: 'transfer', value: { from, to, amount: rng.int(1, maxAmount) } };
  });
}

function readOf(accounts: readonly number[]): Op {
  return { op: 'read-accounts', value: accounts };
}
