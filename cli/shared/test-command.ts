import { BaseCommand } from './base-command.ts';
import type { CommandOutcome, TestOutcome } from './outcome.ts';
import type { Publisher } from './ci/publisher.ts';
import type { ReportFiles } from './ci/output-files.ts';

/**
 * The base class of the commands that a CI job can gate on. Such a command only returns its outcome,
 * or throws. `Publisher` derives every output from that.
 */
export abstract class TestCommand extends BaseCommand {
  /** Resolves with null if the flags asked for something other than a test, which has its own output. */
  protected abstract test(publisher: Publisher): Promise<TestOutcome | null>;

  async run(): Promise<void> {
    const { Publisher } = await import('./ci/publisher.ts');
    const publisher = new Publisher({
      name: this.id ?? '',
      guessFiles: () => this.guessReportFiles(),
      say: (text) => this.say(text),
      warn: (text) => this.logToStderr(text),
      isJson: this.jsonEnabled(),
      printJson: (json) => this.logJson(json),
    });
    // If a container takes over, it publishes the outcome. If it cannot, that is the outcome.
    await publisher.publish(() =>
      this.test(publisher).catch((error: unknown) => this.catch(error)),
    );
  }

  /** Finds the paths of the reports for a command that has failed before it could parse its flags. */
  protected async guessReportFiles(): Promise<ReportFiles> {
    const { findReportFiles } = await import('./ci/output-files.ts');
    const { html, ...files } = findReportFiles(this.argv);
    return 'html' in this.ctor.flags ? { ...files, html } : files;
  }

  /** Prints the output of a mode that tests nothing. */
  protected finishWithoutTest(outcome: CommandOutcome): null {
    const json = this.finish(outcome);
    if (this.jsonEnabled()) this.logJson(json);
    return null;
  }
}
