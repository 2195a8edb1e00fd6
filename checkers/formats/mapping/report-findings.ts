import type { ReadOptions } from '../format.ts';
import type { Findings } from './findings.ts';
import type { Field, Layout } from './layout.ts';
import { type Role, roles } from './mapping.ts';

/**
 * Reports the guesses, notes, rival readings and unrecognized input found while reading a file to the
 * callbacks in `options`.
 */
export function reportFindings(findings: Findings, options: ReadOptions): void {
  if (findings.guessedValues.size > 0) {
    const guesses = [...findings.guessedValues].join(', ');
    options.onNote?.(`guessed values (change with --map-value): ${guesses}`);
  }
  for (const note of findings.notes) options.onNote?.(note);
  for (const rival of findings.rivals.values()) options.onRival?.(rival);
  // An unknown field often explains the other problems, so those come second.
  const { true: fields = [], false: others = [] } = Object.groupBy(
    findings.unrecognized,
    ([kind]) => String(kind.startsWith('unknown ')),
  );
  for (const [, problem] of [...fields, ...others]) options.onUnrecognized?.(problem);
}

/** Lists the guesses in a layout, in the syntax of the options that would change them. */
export function describeGuesses(
  layout: Layout,
  adopted: readonly (readonly [Role, Field])[],
): readonly string[] {
  if (layout.dialect === 'function') return [];
  const all = roles.flatMap((role) => layout.fields[role].map((field) => [role, field] as const));
  const isImplied = ({ path, isEnvelope }: Field): boolean =>
    isEnvelope === true && layout.fields.output.some((each) => each.path.startsWith(`${path}.`));
  const guessed = [...all, ...adopted].filter(
    ([, field]) => field.source === 'guessed' && !isImplied(field),
  );
  const fields = guessed.map(([role, { path }]) => `${role}=${path}`);
  const values = all
    .filter(
      ([, { path, values }]) => values !== undefined && layout.mapping.values?.[path] === undefined,
    )
    .map(([, { path, values = {} }]) => {
      const pairs = Object.entries(values).map(([from, to]) => `${from}=${to as string}`);
      return `guessed values (change with --map-value): ${path}:${pairs.join(',')}`;
    });
  const notes =
    fields.length === 0 ? [] : [`guessed fields (change with --map): ${fields.join(', ')}`];
  return [...notes, ...values];
}
