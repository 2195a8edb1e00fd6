import { findSignal } from '../logs/defects.ts';
import type { Declarations, ProcessFailure } from './observation.ts';

/** Lists the process exits that the system or the plan declares as expected. */
export function listExpectedExits({ plan, system }: Declarations): string[] {
  return [...system.traits.expectedExits, ...(plan.expectedExits ?? [])].map(String);
}

/**
 * Returns whether an expected-exit pattern is text to look for in the log, as opposed to `any`, an
 * exit code or a signal name.
 */
export function isLogText(expected: string): boolean {
  return !/^(?:any|\d+|SIG[A-Z\d]+|)$/.test(expected);
}

/** Finds the entry of `expectedExits` that covers a failure. Only text covers a line of a log. */
export function findExpectedExit(
  { kind, code, signal, lines }: Pick<ProcessFailure, 'kind' | 'code' | 'signal' | 'lines'>,
  declarations: Declarations,
): string | undefined {
  return listExpectedExits(declarations).find((expected) => {
    if (isLogText(expected)) return lines.some((line) => line.includes(expected));
    const isSameEnd =
      expected === findSignal({ code, signal }) || (expected !== '' && Number(expected) === code);
    return kind === 'crash' && (expected === 'any' || isSameEnd);
  });
}
