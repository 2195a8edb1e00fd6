import { shellQuote } from '../../core/host/shell-quote.ts';
import { checkerOptions } from '../check/checker-options.ts';
import type { Reading } from '../mapping/ambiguity.ts';
import { formatValue } from '../mapping/mapping.ts';

/** Lists the flags that select a reading, quoted for a shell. */
export function listFlags(reading: Reading): readonly string[] {
  const { fields = {}, values = {}, options = {}, conversions = [] } = reading;
  if (conversions.length > 0) return ['--write-mapping'];
  const flags: Record<string, string | readonly string[] | undefined> = {
    map: Object.entries(fields).map(([role, path]) => `${role}=${[path].flat().join()}`),
    'map-value': Object.entries(values).map(([field, meanings]) => {
      const pairs = Object.entries(meanings).map(([from, to]) => `${from}=${formatValue(to)}`);
      return `${field}:${pairs.join()}`;
    }),
    'ignore-field': reading.ignore?.join(),
    sort: reading.sort,
    rename: reading.rename?.join(),
    results: reading.results?.join(),
    'first-values': reading.firstValues,
    'nil-reads': reading.nilReads,
    checker: reading.checker,
    model: reading.model,
  };
  for (const [flag, { option, means }] of Object.entries(checkerOptions)) {
    if (!(option in options)) continue;
    const value: unknown = options[option as keyof typeof options];
    flags[flag] = means === 'json' ? JSON.stringify(value) : String(value);
  }
  return Object.entries(flags).flatMap(([flag, given = []]) =>
    [given].flat().flatMap((value) => (value === '' ? [] : `--${flag} ${shellQuote(value)}`)),
  );
}
