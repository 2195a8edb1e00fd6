/* Turns changes into lines of the system file, and loads the file with them so that they can be tried. */
import { randomUUID } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, extname, join, relative } from 'node:path';
import type { System } from '../../core/system/system.ts';
import { loadSystem } from '../../systems/custom/load.ts';
import type { Change, TryCheck } from './try-check.ts';

const literal = String.raw`'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"`;

/** Loads a system's file with changes. Resolves with null unless each applies to exactly one line. */
export async function loadChanged(
  { file }: System,
  changes: readonly Change[],
): Promise<System | null> {
  if (file === undefined) return null;
  const lines = applyChanges(await readLines(file.path), changes);
  if (lines === null) return null;
  // Its imports and its `cwd` are relative to the directory of the file.
  const draft = join(dirname(file.path), `.dtest-try-${randomUUID()}${extname(file.path)}`);
  try {
    await writeFile(draft, lines.join('\n'));
    return { ...(await loadSystem(draft)), file };
  } catch {
    // The directory may be read-only, or the line may be part of an expression that it breaks.
    return null;
  } finally {
    await rm(draft, { force: true });
  }
}

/** Gives the last finding about each line an `edit` that has all changes of that line. */
export async function proposeEdits(
  { file }: System,
  findings: readonly TryCheck[],
): Promise<readonly TryCheck[]> {
  if (file === undefined) return findings;
  const original = await readLines(file.path);
  const byTarget = Map.groupBy(findings, ({ change }) => change && getTarget(change));
  return findings.map((finding) => {
    const group = finding.change && byTarget.get(getTarget(finding.change));
    if (group?.at(-1) !== finding) return finding;
    const changed = applyChanges(
      original,
      group.flatMap(({ change }) => change ?? []),
    );
    const at = changed?.findIndex((line, index) => line !== original[index]) ?? -1;
    const [before, after] = [original[at], changed?.[at]];
    if (before === undefined || after === undefined) return finding;
    return { ...finding, edit: { file: relative('.', file.path), line: at + 1, before, after } };
  });
}

async function readLines(path: string): Promise<readonly string[]> {
  return (await readFile(path, 'utf8')).split('\n');
}

function getTarget(change: Change): string {
  return 'field' in change ? change.field : change.op;
}

function applyChanges(
  original: readonly string[],
  changes: readonly Change[],
): readonly string[] | null {
  let lines = original;
  for (const change of changes) {
    const before = lines;
    lines = before.map((line) => applyChange(line, change));
    if (lines.filter((line, at) => line !== before[at]).length !== 1) return null;
  }
  return lines;
}

/** Changes `read: '…'`, `read: { request: '…' }` or `nodePorts: […]`. Returns any other line unchanged. */
export function applyChange(line: string, change: Change): string {
  if ('field' in change) {
    const field = `${change.field}: ${change.value}`;
    return line.replace(/\bnodePorts: \[[^\]]*\]/, (ports) =>
      change.field === 'nodePorts' ? field : `${ports}, ${field}`,
    );
  }
  const pattern = new RegExp(String.raw`(\b${change.op}: )(\{ request: )?(${literal})`);
  return line.replace(
    pattern,
    (whole, name: string, object: string | undefined, request: string) => {
      if ('answer' in change) {
        const template = request.slice(0, -1).replace(/\s*->.*/, '');
        const quote = request.slice(-1);
        const answer = change.answer.replaceAll('\\', '\\\\').replaceAll(quote, `\\${quote}`);
        return `${name}${object ?? ''}${template}${answer === '' ? '' : ` -> ${answer}`}${quote}`;
      }
      if (object === undefined) return `${name}{ request: ${request}, ${change.condition} }`;
      // A second condition of the same name would replace the first.
      return line.includes(` ${change.condition.split(':')[0] ?? ''}:`)
        ? whole
        : `${whole}, ${change.condition}`;
    },
  );
}
