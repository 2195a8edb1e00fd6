import type { ReadOptions } from './read-options.ts';
import type { InputReport } from '../mapping/input-report.ts';
import type { Layout } from '../mapping/layout.ts';
import { formatValue, roles } from '../mapping/mapping.ts';

/**
 * Reports the guesses, notes, ambiguities and unrecognized input found while reading a file to the
 * callbacks in `options`.
 */
export function publishInputReport(inputReport: InputReport, options: ReadOptions): void {
  const listGuesses = (title: string, guesses: ReadonlySet<string>): void => {
    if (guesses.size > 0) options.onNote?.(`${title}: ${[...guesses].join(', ')}`);
  };
  listGuesses('guessed fields (change with --map)', inputReport.guessedFields);
  listGuesses('guessed values (change with --map-value)', inputReport.guessedValues);
  for (const note of inputReport.notes) options.onNote?.(note);
  for (const each of inputReport.ambiguities.values()) options.onAmbiguity?.(each);
  // An unknown field often explains the other problems, so those come second.
  const { true: fields = [], false: others = [] } = Object.groupBy(
    inputReport.unrecognized,
    ([kind]) => String(kind.startsWith('unknown ')),
  );
  for (const [, problem] of [...fields, ...others]) options.onUnrecognized?.(problem);
}

/** Adds the guesses in an inferred layout to the input report. */
export function recordGuesses({ fields, mapping }: Layout, inputReport: InputReport): void {
  for (const role of roles) {
    for (const { path, source, isEnvelope, values = {} } of fields[role]) {
      const isImplied =
        isEnvelope && fields.output.some((each) => each.path.startsWith(`${path}.`));
      if (source === 'guessed' && !isImplied) inputReport.guessedFields.add(`${role}=${path}`);
      const pairs = Object.entries(values).map(([from, to]) => `${from}=${formatValue(to)}`);
      if (pairs.length > 0 && mapping.values?.[path] === undefined)
        inputReport.guessedValues.add(`${path}:${pairs.join(',')}`);
    }
  }
}
