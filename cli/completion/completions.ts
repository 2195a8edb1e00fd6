import type { Command } from '@oclif/core';

/** The flags and values that a shell can complete for a command. */
export interface CommandCompletions {
  readonly name: string;
  readonly summary: string;
  readonly flags: readonly FlagCompletions[];
  /** The allowed values of the first argument, if they are known. */
  readonly values: readonly string[];
}

export interface FlagCompletions {
  readonly name: string;
  readonly char: string | undefined;
  readonly summary: string;
  readonly takesValue: boolean;
  readonly values: readonly string[];
}

/** Extracts the completions of every command from its help metadata. */
export function listCompletions(
  commands: readonly Command.Loadable[],
): readonly CommandCompletions[] {
  return commands
    .filter(({ hidden }) => !hidden)
    .map(({ id, summary = '', flags, args }) => ({
      name: id,
      summary,
      flags: Object.entries(flags)
        .filter(([, flag]) => flag.hidden !== true)
        .map(([name, flag]) => ({
          name,
          char: flag.char,
          summary: firstSentence(flag.summary ?? flag.description ?? ''),
          takesValue: flag.type === 'option',
          values: flag.type === 'option' ? (flag.options ?? []) : [],
        })),
      values: Object.values(args)[0]?.options ?? [],
    }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

function firstSentence(text: string): string {
  return text.split(/[.;:]\s/u)[0]?.replace(/\.$/u, '') ?? '';
}
