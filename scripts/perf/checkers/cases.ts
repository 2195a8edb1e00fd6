import type { HistoryOptions } from '../histories/history-options.ts';

const register = { kind: 'register' } as const;
const long = { ...register, clients: 10, seed: 91, values: 5, times: false } as const;
const concurrent = { ...register, clients: 40, seed: 11 } as const;
const indeterminate = { ...register, operations: 1e3, clients: 5, seed: 21, values: 5 } as const;
const stale = { ...register, seed: 31, mutation: 'stale-read' } as const;
const keyed = { kind: 'kv', operations: 1e6, clients: 20, keys: 100, seed: 71 } as const;
const queue = { kind: 'queue', clients: 10, seed: 41 } as const;
const versioned = { kind: 'versioned-register', clients: 50, seed: 111 } as const;

/** The histories of `npm run bench:checkers`. */
export const cases: readonly HistoryOptions[] = [
  { ...register, operations: 1e6, clients: 20, crashed: 100, seed: 81 },
  { ...long, operations: 1e6 },
  { ...long, operations: 1e5 },
  { ...concurrent, operations: 1e3 },
  { ...concurrent, operations: 1e3, values: 5 },
  { ...concurrent, operations: 1e4, values: 5 },
  { ...indeterminate, crashed: 100 },
  { ...stale, operations: 1e4, clients: 10, crashed: 10 },
  { ...stale, operations: 1e4, clients: 10, crashed: 10, values: 5 },
  { ...stale, operations: 1e5, clients: 10 },
  { ...stale, operations: 1e3, clients: 5, crashed: 20, values: 5 },
  { ...versioned, operations: 1e4, crashed: 1e3 },
  { ...versioned, operations: 1e5, crashed: 1e4 },
  { ...versioned, operations: 1e4, crashed: 1e3, mutation: 'stale-version' },
  { ...versioned, operations: 1e5, crashed: 1e4, mutation: 'stale-version' },
  keyed,
  { ...keyed, values: 5 },
  { ...queue, operations: 1e6 },
  { ...queue, operations: 1e3, mutation: 'fifo', mutateAt: 0.8 },
  { kind: 'stack', operations: 1e5, clients: 10, seed: 51 },
  { kind: 'set', operations: 1e4, clients: 20, seed: 61 },
  { kind: 'list-append', operations: 1e6, clients: 20, keys: 10, appendsPerKey: 32, seed: 101 },
];

/** The histories of `--set hard`: few values, many clients, and 1, 5 or 20 % timeouts. */
export const hardCases: readonly HistoryOptions[] = [10, 20, 50, 100].flatMap((clients) =>
  [10, 50, 200].flatMap((crashed): HistoryOptions[] => {
    const valid = { ...register, operations: 1e3, values: 5, clients, crashed, seed: 121 };
    return [valid, { ...valid, mutation: 'alternating-reads' }];
  }),
);

/** Describes a history in the table, for example `queue, 1,000 operations, 10 clients`. */
export function describeCase(options: HistoryOptions): string {
  const { kind, operations, clients, keys, values, crashed, mutation } = options;
  return [
    kind,
    `${operations.toLocaleString('en')} operations`,
    `${clients} clients`,
    ...(keys === undefined ? [] : [`${keys} keys`]),
    ...(values === undefined ? [] : [`${values} values`]),
    ...(crashed === undefined ? [] : [`${crashed} indeterminate`]),
    ...(mutation === undefined ? [] : [`${mutation} violation`]),
  ].join(', ');
}
