import type { InitResult } from './generate/init.ts';
import type { WorkflowResult } from './workflow/write-workflow.ts';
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
    `next  ${program} try${named}${where} --apply   # test the guesses, and correct the file`,
    `then  ${program} run${named}${where}   # test it with fault injection`,
  ].join('\n');
}

/** Formats the result of `dtest init --ci`. */
export function formatWorkflowResult({ written, command, build, open }: WorkflowResult): string {
  return [
    `wrote ${written.join(', ')}`,
    `  found    the workflow runs dtest ${command}${command === 'run' ? ', because the simulator cannot run this system' : ''}`,
    ...(build.length === 0 ? [] : [`  guessed  the build: ${build.join('; ')}`]),
    ...open.map((each) => `  open     ${each}`),
    '',
    'next  review these files, and commit them with the system file and the files that install dtest',
  ].join('\n');
}
