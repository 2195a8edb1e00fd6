import type { InitResult } from './generate/init.ts';
import { getProgramName } from '../shared/program-name.ts';

/**
 * Formats the result of `dtest init`: the files written, what was found, guessed and left open, and
 * the next commands.
 */
export function formatInitResult({
  written,
  system,
  isConfigured,
  found,
  guessed,
  open,
  notes,
  world,
  notSimulated,
}: InitResult & { readonly notSimulated?: string }): string {
  const named = isConfigured ? '' : ` ./${system}`;
  const where = world === undefined ? '' : ` --world ${world} --context NAME`;
  const program = getProgramName();
  return [
    `wrote ${written.join(' and ')}`,
    ...found.map((each) => `  found    ${each}`),
    ...guessed.map((each) => `  guessed  ${each}`),
    ...open.map((each) => `  open     ${each}`),
    ...notes.map((each) => `  note     ${each}`),
    ...(notSimulated === undefined
      ? []
      : [`  note     the simulator cannot run this file: ${notSimulated}`]),
    '',
    `next  ${program} try${named}${where}   smoke-test the system definition`,
    `then  ${program} run${named}${where}   test it with fault injection`,
  ].join('\n');
}
