import { plural } from '../../reports/format.ts';
import type { CheckedFile } from './check-source.ts';

/**
 * Describes a check in one line: `checker linearizable, model cas-register (guessed), 1,234 operations,
 * jepsen-edn`. It must not read as a verdict.
 */
export function describeCheck({
  checkers,
  model,
  guessed,
  operations,
  format,
}: CheckedFile): string {
  const names = `${checkers.length === 1 ? 'checker' : 'checkers'} ${checkers.join(' and ')}`;
  const method = model === null ? names : `${names}, model ${model}`;
  return [
    ...(checkers.length === 0 ? [] : [`${method}${guessed ? ' (guessed)' : ''}`]),
    plural(operations, 'operation'),
    format,
  ].join(', ');
}
