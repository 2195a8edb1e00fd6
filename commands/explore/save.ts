import { basename, dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { getCurrentProject } from '../shared/saved-data/project.ts';
import { containsPath } from '../../core/host/contains-path.ts';
import type { Exploration } from '../../core/run/exploration.ts';
import { renderExplorationJunit } from '../../reports/exploration/junit.ts';
import { renderExplorationPage } from '../../reports/exploration/page.ts';
import { resultKinds } from '../../results/kinds.ts';
import { markAsLocal } from '../../results/local-mark.ts';
import { jsonArtifact, tryWriteArtifacts } from '../../results/run-directory.ts';
import { createPinFormat, formatCommand } from './inputs.ts';
import { createExplorationDocument } from '../../reports/exploration/document.ts';
import { formatMarkdown } from '../../reports/document/markdown.ts';

const { marker } = resultKinds.exploration;

/** Writes an exploration and its reports to its directory. Returns a line for each failed write. */
export async function saveExploration(exploration: Exploration): Promise<readonly string[]> {
  const portable = toPortable(exploration);
  const junit = renderExplorationJunit(
    portable,
    createPinFormat(portable),
    formatCommand(portable.inputs),
  );
  const unwritten = await tryWriteArtifacts(exploration, [
    jsonArtifact(marker, portable),
    { path: 'junit.xml', content: junit },
  ]);
  await markAsLocal(exploration.path, marker);
  return [...unwritten, ...(await writeReports(exploration))];
}

/** Leaves `junit.xml`, which has the command, also of an exploration without `inputs`. */
export async function writeReports(exploration: Exploration): Promise<readonly string[]> {
  const portable = toPortable(exploration);
  const formatPin = createPinFormat(exploration);
  return tryWriteArtifacts(exploration, [
    { path: 'summary.md', content: formatMarkdown(createExplorationDocument(portable, formatPin)) },
    { path: 'report.html', content: await renderExplorationPage(portable, formatPin) },
  ]);
}

/** Returns an exploration as it is written to files, without the paths of this machine. */
export function toPortable(exploration: Exploration): Exploration {
  const { path } = exploration;
  // A replay looks up names and pins, so they must stay exact.
  const scenarios = JSON.stringify(exploration.scenarios, (field, value: unknown) =>
    typeof value === 'string' && field !== 'name' && field !== 'pin'
      ? makePathsRelative(value, path)
      : value,
  );
  return {
    ...exploration,
    path: formatDirectory(path),
    scenarios: JSON.parse(scenarios) as Exploration['scenarios'],
  };
}

/** The file of a stack frame: `file:///opt/lib/pool.js` before `:12:5`. */
const frameFile = /(?<=\bat (?:async )?| \()(?:file:\/\/)?(\/[^\s():]+)(?=:\d+:\d+)/g;

/** Rewrites the paths of the exploration's directory, of the project and of stack frames in a text. */
export function makePathsRelative(text: string, directory: string): string {
  if (!text.includes('/')) return text;
  const project = getCurrentProject();
  const roots = [
    [resolve(directory), formatDirectory(directory)],
    [project, '.'],
  ] as const;
  let result = text;
  for (const [root, name] of roots) {
    // A project such as /app cannot be told from the path of a request.
    const spellings = [pathToFileURL(root).href, ...(dirname(root) === '/' ? [] : [root])];
    const pattern = spellings.map((each) => RegExp.escape(each)).join('|');
    result = result.replaceAll(
      new RegExp(String.raw`(?<![\w.])(?:${pattern})(?!\.?[\w-])`, 'g'),
      () => name,
    );
  }
  return result.replaceAll(frameFile, (_, file: string) => relative(project, file));
}

/** Relative to the working directory, or `<name>/<timestamp>` if it is outside the project. */
function formatDirectory(path: string): string {
  return containsPath(getCurrentProject(), resolve(path))
    ? relative('.', path) || '.'
    : join(basename(dirname(path)), basename(path));
}
