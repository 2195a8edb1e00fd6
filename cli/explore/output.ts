import { Console } from 'node:console';
import type { ProgressOptions } from '../../api/progress-options.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { createPinFormat, formatCommand } from '../../explore/inputs.ts';
import { toPortable } from '../../explore/save.ts';
import type { Exploration } from '../../reports/exploration/exploration.ts';
import { renderExplorationJunit } from '../../reports/exploration/junit.ts';
import { renderExplorationMarkdown } from '../../reports/exploration/markdown.ts';
import { formatExploration } from '../../reports/exploration/text.ts';
import { publishToGitHub } from '../shared/ci/github.ts';
import { buildExplorationNotices } from '../shared/ci/notices.ts';
import { type ReportFiles, writeFiles } from '../shared/ci/output-files.ts';
import { wantsColor } from '../shared/color.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { getProgramName } from '../shared/program-name.ts';
import { withProgress } from '../shared/with-progress.ts';

/** Runs an exploration with its progress, and writes its CI files and annotations. */
export async function showExploration(
  { quiet, junit, markdown }: Partial<ReportFiles> & { readonly quiet: boolean },
  work: (progress: ProgressOptions<string>) => Promise<Exploration>,
): Promise<CommandOutcome> {
  using undo = new DisposableStack();
  // What a scenario or its libraries log must not mix with the result.
  undo.adopt(globalThis.console, (original) => (globalThis.console = original));
  globalThis.console = new Console(process.stderr);
  const describe = (text: string) => ({ text, stage: text.split(' · ')[0] ?? '' });
  const exploration = await withProgress({ quiet, describe }, work);
  const portable = toPortable(exploration);
  const formatPin = createPinFormat(exploration, getProgramName());
  const command = formatCommand(exploration.inputs, getProgramName());
  const summary = renderExplorationMarkdown(portable, formatPin);
  const unwritten = await writeFiles([
    [junit, () => renderExplorationJunit(portable, formatPin, command)],
    [markdown, () => summary],
  ]);
  await publishToGitHub({ notices: buildExplorationNotices(portable, formatPin), summary });
  return { ...outputExploration(exploration), unwritten };
}

/** Returns the terminal output and exit code of an exploration. */
export function outputExploration(exploration: Exploration): CommandOutcome {
  const formatPin = createPinFormat(exploration, getProgramName());
  const exitCode = exitCodes[exploration.valid];
  return {
    text: formatExploration(exploration, { formatPin, color: wantsColor() }),
    json: { ...exploration, exitCode },
    exitCode,
  };
}
