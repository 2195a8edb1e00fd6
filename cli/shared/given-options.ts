import { toFlagName } from '../../plan/options/accept.ts';
import type { Given, Options } from '../../core/options/option.ts';

/** oclif's parse result: the arguments, the flags, and the origin of each value. */
export interface ParsedLine {
  readonly argv: readonly unknown[];
  readonly flags: object;
  readonly metadata: {
    readonly flags: Readonly<Record<string, { readonly setFromDefault?: boolean } | undefined>>;
  };
}

/** Returns whether a flag was on the command line, as opposed to having its default. */
export function isSpecified({ flags, metadata }: ParsedLine, name: string): boolean {
  return name in flags && metadata.flags[name]?.setFromDefault !== true;
}

/** Selects the options of a table that were on the command line, without defaults. */
export function givenOptions<Table extends Options>(line: ParsedLine, table: Table): Given<Table> {
  const values = new Map(Object.entries(line.flags));
  const names = Object.keys(table).filter((name) => isSpecified(line, toFlagName(name)));
  return Object.fromEntries(
    names.map((name) => [name, values.get(toFlagName(name))]),
  ) as Given<Table>;
}
