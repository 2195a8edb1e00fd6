import type { CheckFlags } from '../check/check-files.ts';
import type { CheckedFile } from '../../commands/check/check-source.ts';
import type { CommandOutcome } from '../shared/outcome.ts';

/** Returns the default flags of `dtest check`, overridden by `given`. */
export function checkFlagsFor(given: Partial<CheckFlags> = {}): CheckFlags {
  return {
    checkers: [],
    model: undefined,
    options: {},
    format: undefined,
    keyed: 'auto',
    maxSteps: undefined,
    maxMemory: undefined,
    timeout: undefined,
    threads: 1,
    stream: false,
    command: 'dtest check history.jsonl',
    quiet: false,
    json: true,
    ...given,
  };
}

/** Returns the per-file results in the JSON output of `dtest check`. */
export function filesOf({ json }: CommandOutcome): readonly CheckedFile[] {
  return (json as { readonly files: readonly CheckedFile[] }).files;
}
