import { join } from 'node:path';
import { type Command, CommandHelp, Help } from '@oclif/core';
import { installation } from '../../core/host/package-root.ts';
import { optionGroups } from '../../core/options/option.ts';

/** A command with at most this many flags lists them without group headings. */
const maxUngroupedFlags = 8;

interface GroupedFlag {
  readonly helpGroup?: string | undefined;
}

/** Groups flags by topic in the order of `optionGroups`. A short list is one group with an empty name. */
export function groupByTopic<Flag extends GroupedFlag>(
  flags: readonly Flag[],
): [topic: string, flags: Flag[]][] {
  // oclif defines `--json` first, in a group named GLOBAL.
  const isJson = ({ helpGroup }: Flag): boolean => helpGroup === 'GLOBAL';
  const ordered = [...flags.filter((flag) => !isJson(flag)), ...flags.filter(isJson)];
  if (ordered.length <= maxUngroupedFlags) return [['', ordered]];
  const groups = Map.groupBy(ordered, (flag) => (isJson(flag) ? 'Output' : (flag.helpGroup ?? '')));
  const topics: readonly string[] = optionGroups;
  return [...groups].sort(([one], [other]) => topics.indexOf(one) - topics.indexOf(other));
}

interface CommandSignature {
  readonly id: string;
  readonly args: Readonly<Record<string, { readonly required?: boolean | undefined }>>;
  /** False if the last argument may be repeated. */
  readonly strict?: boolean | undefined;
}

/** Formats the usage line without the program name: `run [WORKLOAD] [FLAGS]`. */
export function formatUsage({ id, args, strict }: CommandSignature): string {
  const names = Object.entries(args).map(([name, { required }]) => {
    const label = `${name.toUpperCase()}${strict === false ? '...' : ''}`;
    return required === true ? label : `[${label}]`;
  });
  return [id, ...names, '[FLAGS]'].join(' ');
}

class GroupedCommandHelp extends CommandHelp {
  protected override defaultUsage(): string {
    return formatUsage(this.command);
  }

  /** Leaves out the summary, which is the first line of the help. */
  protected override description(): string | undefined {
    const { description = '' } = this.command;
    return description === '' ? undefined : this.wrap(description);
  }

  /** Restores the indentation of the first row, which oclif trims. */
  override renderList(...[rows, options]: Parameters<CommandHelp['renderList']>): string {
    const list = super.renderList(rows, options);
    const indentation = /^ */.exec(rows[0]?.[0] ?? '')?.[0] ?? '';
    // If the descriptions are below the flags, no row is indented.
    return list.includes('\n\n') ? list : `${indentation}${list}`;
  }

  protected override examples(
    examples: Command.Example[] | string | undefined,
  ): string | undefined {
    return super.examples(examples)?.replaceAll('\n\n', '\n');
  }

  protected override groupFlags(flags: Command.Flag.Any[]): {
    flagGroups: Record<string, Command.Flag.Any[]>;
    mainFlags: Command.Flag.Any[];
  } {
    const { '': mainFlags = [], ...flagGroups } = Object.fromEntries(groupByTopic(flags));
    return { flagGroups, mainFlags };
  }
}

/** One line for each flag that a command with many flags shows by default, by the flag's name. */
export type CommonFlags = Readonly<Record<string, string>>;

const maxCommonExamples = 3;

/** Reduces a command to the flags of a topic, or without a topic to its common flags. */
function selectHelp(command: Command.Loadable, requested: string | undefined): Command.Loadable {
  const commonFlags = command.commonFlags as CommonFlags | undefined;
  if (commonFlags === undefined || requested === 'all') return command;
  const topics = groupByTopic(Object.values(command.flags)).filter(([name]) => name !== '');
  const topic = topics.find(([name]) => name.toLowerCase() === requested);
  if (topic !== undefined) {
    const flags = Object.fromEntries(topic[1].map((flag) => [flag.name, flag]));
    return { ...command, flags, args: {}, description: '', examples: [] };
  }
  const flags = Object.entries(commonFlags).map(([name, summary]) => [
    name,
    { ...command.flags[name], summary, description: '', helpGroup: '', default: undefined },
  ]);
  const names = topics.map(([name]) => name.toLowerCase()).join(', ');
  const byTopic = names === '' ? '' : ` Instead of all, you can name a topic: ${names}.`;
  return {
    ...command,
    flags: Object.fromEntries(flags) as Command.Loadable['flags'],
    description: `For details and all flags, use \`dtest ${command.id} --help all\`.${byTopic}`,
    examples: command.examples?.slice(0, maxCommonExamples) ?? [],
  };
}

const introduction = `dtest finds correctness bugs in distributed systems: it runs concurrent clients
while it injects faults, checks what they saw, and measures how fast it was.

  $ dtest run register    # five Raft nodes under faults, in about a minute`;

const commandsByUse: Readonly<Record<string, readonly string[]>> = {
  'FIND BUGS': ['run', 'campaign', 'explore', 'check'],
  'CONNECT YOUR SYSTEM': ['init', 'try', 'list'],
  'UNDERSTAND A RESULT': ['report', 'replay', 'shrink', 'remember', 'serve'],
  'MEASURE PERFORMANCE': ['bench', 'compare'],
  'USE SEVERAL MACHINES': ['worker', 'merge'],
  'SET UP AND CLEAN UP': ['doctor', 'clean', 'completion'],
};

/** The `--help` output, with a short usage line and flags grouped by topic. */
export class GroupedHelp extends Help {
  #requested: string | undefined;

  override showHelp(argv: string[]): Promise<void> {
    this.#requested = argv.findLast((word) => word !== '--help');
    // oclif would take further words for the name of a subcommand.
    const name = argv.find((word) => !word.startsWith('-'));
    return super.showHelp(name === undefined || name === 'all' ? [] : [name]);
  }

  protected override showRootHelp(): Promise<void> {
    const width = Math.max(...this.config.commandIDs.map(({ length }) => length));
    const sections = Object.entries(commandsByUse).map(([title, ids]) => {
      const rows = ids.map((id) => [id.padEnd(width), this.config.findCommand(id)?.summary]);
      return this.section(title, this.renderList(rows, { indentation: 2, spacer: '\n' }));
    });
    const usage = this.section('USAGE', '$ dtest COMMAND [FLAGS]\n$ dtest COMMAND --help');
    const manual = `The manual starts at ${join(installation, 'docs/README.md')}`;
    this.log([introduction, usage, ...sections, manual].join('\n\n'));
    return Promise.resolve();
  }

  override showCommandHelp(command: Command.Loadable): Promise<void> {
    return super.showCommandHelp(selectHelp(command, this.#requested));
  }

  protected override getCommandHelpClass(command: Command.Loadable): CommandHelp {
    return new GroupedCommandHelp(command, this.config, { ...this.opts, flagSortOrder: 'none' });
  }
}
