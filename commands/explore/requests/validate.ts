import { UsageError, messageOf } from '../../../core/failure.ts';
import { isObject } from '../../../core/json.ts';
import { assertKnown } from '../../../core/options/nearest.ts';
import { splitRequests } from '../cases.ts';
import type { RequestList } from '../scenario.ts';
import type { Table } from '../snapshot/dialect.ts';

/** The pairs grow with its square. */
const maxRequests = 50;

/** Throws `UsageError` unless the value is a list of requests. */
export function assertRequestList(name: string, list: unknown): asserts list is RequestList {
  const fail = (expected: string): never => {
    throw new UsageError(`expected ${expected}, in the scenario "${name}"`);
  };
  const {
    requests,
    prepare = () => undefined,
    restart = false,
    ...lists
  } = Object(list) as Record<string, unknown>;
  const entries = Object.entries(isObject(requests) ? requests : {});
  if (entries.length === 0)
    fail("a function, or { requests: { order: ({ web }) => web.request('POST /orders') } }");
  if (entries.length > maxRequests) fail(`at most ${maxRequests} requests, got ${entries.length}`);
  for (const [request, send] of [...entries, ['prepare', prepare] as const]) {
    if (typeof send !== 'function') fail(`${request} to be a function, got ${typeof send}`);
    if (!/^[^[\],;'\p{Cc}]+$/u.test(request))
      fail(`names without any of [ ] , ; ' because pins use them, got "${request}"`);
  }
  assertAmong(
    Object.keys(lists),
    ['prepare', 'requests', 'ignore', 'atomic', 'accept', 'readOnly', 'restart'],
    `fields of "${name}"`,
  );
  for (const [field, value = []] of Object.entries(lists)) {
    if (!Array.isArray(value) || value.some((each) => typeof each !== 'string'))
      fail(`\`${field}\` to be a list of strings, got ${JSON.stringify(value)}`);
  }
  if (typeof restart !== 'boolean')
    fail(`\`restart\` to be true or false, got ${JSON.stringify(restart)}`);
  const { atomic = [], accept = [], readOnly = [] } = list as RequestList;
  const accepted = accept.flatMap(
    (entry) =>
      splitRequests(entry).requests ??
      fail(
        `\`accept\` as a finding prints it, such as "[order, order] extra charges", got "${entry}"`,
      ),
  );
  assertAmong(
    [...atomic, ...accepted, ...readOnly],
    entries.map(([request]) => request),
    'requests in `atomic`, `accept` and `readOnly`',
  );
}

export function assertIgnoredExist(
  ignored: readonly string[],
  tables: readonly Table[],
  roles: readonly string[],
): void {
  for (const entry of ignored) {
    // Keys and calls are not known in advance.
    if (roles.some((role) => entry.startsWith(`${role}:`))) continue;
    const columns = tables.flatMap(({ name, columns }) =>
      entry.startsWith(`${name}.`) ? columns.map((column) => `${name}.${column}`) : [],
    );
    assertAmong(
      [entry],
      [...columns, ...tables.map(({ name }) => name), ...roles],
      'tables, columns or roles in `ignore`',
    );
  }
}

export function assertAmong(...call: Parameters<typeof assertKnown>): void {
  try {
    assertKnown(...call);
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}
