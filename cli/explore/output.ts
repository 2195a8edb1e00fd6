import { Console } from 'node:console';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { createPinFormat, formatCommand } from '../../commands/explore/inputs.ts';
import { saveExploration, toPortable } from '../../commands/explore/save.ts';
import type { Exploration } from '../../core/run/exploration.ts';
import { createExplorationDocument } from '../../reports/exploration/document.ts';
import { renderExplorationJunit } from '../../reports/exploration/junit.ts';
import { buildExplorationNotices } from '../shared/ci/notices.ts';
import { wantsColor } from '../shared/color.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { getProgramName } from '../shared/program-name.ts';
import { withProgress } from '../shared/with-progress.ts';
import { getExplorationOutcome } from '../../reports/exploration/outcome.ts';
import { formatMarkdown } from '../../reports/document/markdown.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';
import { formatBrief } from '../../reports/document/blocks.ts';

/** Runs an exploration with its progress, and returns its outcome. */
export async function showExploration(
  { quiet, verbose }: { readonly quiet: boolean; readonly verbose: boolean },
  work: (progress: ProgressOptions<string>) => Promise<Exploration>,
): Promise<TestOutcome> {
  using undo = new DisposableStack();
  // What a scenario or its libraries log must not mix with the result.
  undo.adopt(globalThis.console, (original) => (globalThis.console = original));
  globalThis.console = new Console(process.stderr);
  const describe = (text: string): string => text;
  return createExplorationOutcome(await withProgress({ quiet, describe }, work), verbose);
}

/** Creates the outcome of an exploration, whose verbose text has a verdict for each scenario. */
export function createExplorationOutcome(exploration: Exploration, verbose: boolean): TestOutcome {
  const portable = toPortable(exploration);
  const formatPin = createPinFormat(exploration, getProgramName());
  const command = formatCommand(exploration.inputs, getProgramName());
  const { exitCode, reason } = getExplorationOutcome(portable);
  const hasOwnHeadline = verbose && exploration.scenarios[0]?.valid === exploration.valid;
  const document = createExplorationDocument(exploration, formatPin, command);
  const whole = formatVerbose(document, { color: wantsColor() });
  return {
    exitCode,
    reason,
    hasOwnHeadline,
    text: verbose ? `${hasOwnHeadline ? '' : '\n'}${whole}` : formatBrief(document),
    json: { ...exploration, exitCode },
    renderJunit: (outcome) => renderExplorationJunit(portable, formatPin, command, outcome),
    renderMarkdown: (outcome) =>
      formatMarkdown(createExplorationDocument(portable, formatPin), outcome),
    revokePass: (failedWith) => saveExploration({ ...exploration, failedWith }),
    listNotices: () => buildExplorationNotices(portable, formatPin),
  };
}
