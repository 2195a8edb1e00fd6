import { Command, type Interfaces, ux } from '@oclif/core';
import { getOs } from '../../core/host/platform.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { escapeOutput } from '../../reports/markup/terminal.ts';
import { exitCodeAfterFailedWrite } from '../../core/verdict/exit-codes.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { wantsColor } from './color.ts';
import { repeatListFlags } from './list-flags.ts';
import { type CommandOutcome, formatJson } from './outcome.ts';
import { isSpecified } from './given-options.ts';

/** The flags of simulating commands that name a file or a directory, besides the system. */
const pathFlags = ['store', 'resume', 'nemesis-file', 'junit', 'markdown', 'html'];

/**
 * The base class of all commands. With `--json`, standard output has only the result of `run`.
 * Errors propagate to `main`, which chooses the exit code.
 */
export abstract class BaseCommand extends Command {
  static override readonly enableJsonFlag = true;

  protected override init(): Promise<unknown> {
    this.argv = repeatListFlags(this.argv, { ...this.ctor.flags });
    return super.init();
  }

  /** The project's configuration sets the default of `--store`, so that `latest` is the same run in every command. */
  protected override async parse<
    Flags extends Record<string, unknown>,
    Base extends Record<string, unknown>,
    Args extends Record<string, unknown>,
  >(
    options?: Interfaces.Input<Flags, Base, Args>,
    argv?: string[],
  ): Promise<Interfaces.ParserOutput<Flags, Base, Args>> {
    const line = await super.parse(options, argv);
    if (!('store' in { ...this.ctor.flags }) || isSpecified(line, 'store')) return line;
    const { loadProject } = await import('./project.ts');
    const { store } = (await loadProject()).flags;
    if (store === undefined) return line;
    const metadata = { flags: { ...line.metadata.flags, store: { setFromDefault: false } } };
    return { ...line, flags: { ...line.flags, store }, metadata };
  }

  override log(text = ''): void {
    super.log(escapeOutput(text, { keepColors: wantsColor() }));
  }

  override logToStderr(text = ''): void {
    super.logToStderr(escapeOutput(text));
  }

  protected override logJson(json: unknown): void {
    ux.stdout(formatJson(json));
  }

  /** Prints text, except with `--json`. */
  protected say(text: string): void {
    if (!this.jsonEnabled()) this.log(text);
  }

  /** Prints a command's outcome and sets the exit code. */
  protected finish(outcome: CommandOutcome): unknown {
    const { json, exitCode, unwritten = [] } = outcome;
    // The text may be formatted on demand.
    const text = this.jsonEnabled() ? '' : outcome.text;
    if (text !== '') this.log(text);
    for (const line of unwritten) this.logToStderr(line);
    process.exitCode = unwritten.length > 0 ? exitCodeAfterFailedWrite(exitCode) : exitCode;
    return json;
  }

  /** Returns the command line, which reports record for reproduction. */
  protected typed(words: readonly string[] = this.argv): string {
    const args = words.map((arg) => shellQuote(maskSecrets(arg)));
    return ['dtest', this.id ?? '', ...args].join(' ');
  }

  /** Rethrows an error, unless it only says that the command needs Linux. A container then runs the command, and prints its outcome. */
  protected override async catch(error: unknown): Promise<null> {
    if (getOs() !== 'darwin') throw error;
    const { NeedsLinux } = await import('../../plan/worlds/needs-linux.ts');
    if (!(error instanceof NeedsLinux)) throw error;
    const { moveToContainer } = await import('./container/move.ts');
    const { args, flags } = await this.parse<
      Record<string, unknown>,
      Record<string, unknown>,
      Record<string, unknown>
    >(this.ctor);
    const paths = [
      ...Object.values(args),
      ...pathFlags.map((name) => flags[name]),
      process.env.GITHUB_STEP_SUMMARY,
    ];
    const warn = (line: string): void => void process.stderr.write(`${escapeOutput(line)}\n`);
    process.exitCode = await moveToContainer({
      argv: [this.id ?? '', ...this.argv],
      systems: error.listSystems(),
      paths: paths.filter((path) => typeof path === 'string'),
      isInteractive: flags.debug !== undefined,
      warn,
      onNote: flags.quiet === true || this.jsonEnabled() ? () => undefined : warn,
    });
    return null;
  }
}
