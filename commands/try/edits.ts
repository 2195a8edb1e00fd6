/* Turns changes into lines of the system file, and loads the file with them so that they can be tried. */
import { randomUUID } from 'node:crypto';
import { basename, dirname, extname, join, relative } from 'node:path';
import { readTextFile } from '../../core/host/text-file.ts';
import type { System } from '../../core/system/system.ts';
import { noteEdit } from '../../systems/custom/import-file.ts';
import { loadSystem } from '../../systems/custom/load.ts';
import { createDraftOfNamedFile, createFile, removeInside } from '../../core/host/files.ts';
import { editField } from './edit-field.ts';
import { type Change, type FieldChange, type TryCheck, listApplicable } from './try-check.ts';

type RequestChange = Exclude<Change, FieldChange>;

const literal = String.raw`'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"`;

/** Loads a system's file with changes. Resolves with null unless each applies to exactly one place. */
export async function loadChanged(
  { file }: System,
  changes: readonly Change[],
): Promise<System | null> {
  if (file === undefined) return null;
  const source = applyChanges(readTextFile(file.path), changes);
  if (source === null) return null;
  // Its imports and its `cwd` are relative to the directory of the file.
  const draft = join(dirname(file.path), `.dtest-try-${randomUUID()}${extname(file.path)}`);
  await using cleanup = new AsyncDisposableStack();
  try {
    createFile(draft, source);
    cleanup.defer(() => removeInside(dirname(draft), basename(draft)));
    return { ...(await loadSystem(draft)), file };
  } catch {
    // The directory may be read-only, or the line may be part of an expression that it breaks.
    return null;
  }
}

/**
 * Gives the findings their `edit`, and writes the file if asked to. Of several findings about one
 * request, the last has the edit for all.
 */
export function proposeEdits(
  { file }: System,
  findings: readonly TryCheck[],
  { shouldApply }: { readonly shouldApply: boolean },
): readonly TryCheck[] {
  if (file === undefined) return findings;
  const original = readTextFile(file.path);
  const groups = Map.groupBy(
    findings.filter(({ change }) => change !== undefined),
    (finding) => (finding.change && 'op' in finding.change ? finding.change.op : finding),
  );
  const edited = new Map<TryCheck, TryCheck>();
  const applicable = listApplicable(findings);
  let source = original;
  let applied = original;
  for (const group of groups.values()) {
    const changed = applyChanges(source, group.flatMap(listChanges));
    if (changed === null) continue;
    const edit = { file: relative('.', file.path), ...compareLines(source, changed) };
    const isApplied = shouldApply && group.every((finding) => applicable.includes(finding));
    for (const finding of group) {
      const own = finding === group.at(-1) && { edit };
      edited.set(finding, { ...finding, ...own, ...(isApplied && { isApplied }) });
    }
    source = changed;
    if (isApplied) applied = changed;
  }
  if (applied !== original) {
    using draft = createDraftOfNamedFile(file.path);
    createFile(draft.path, applied);
    draft.replace();
    noteEdit(file.path, applied);
  }
  return findings.map((finding) => edited.get(finding) ?? finding);
}

function listChanges({ change, furtherChanges = [] }: TryCheck): readonly Change[] {
  return change === undefined ? [] : [change, ...furtherChanges];
}

/** Returns the lines that differ. If lines were only added, they come with the line after them. */
function compareLines(
  original: string,
  changed: string,
): Omit<NonNullable<TryCheck['edit']>, 'file'> {
  const [before, after] = [original.split('\n'), changed.split('\n')];
  const first = before.findIndex((line, at) => line !== after[at]);
  while (before.length > first + 1 && after.length > first + 1 && before.at(-1) === after.at(-1)) {
    before.pop();
    after.pop();
  }
  return {
    line: first + 1,
    before: before.slice(first).join('\n'),
    after: after.slice(first).join('\n'),
  };
}

function applyChanges(original: string, changes: readonly Change[]): string | null {
  let source = original;
  for (const change of changes) {
    const changed = 'field' in change ? editField(source, change) : editRequest(source, change);
    if (changed === null || changed === source) return null;
    source = changed;
  }
  return source;
}

function editRequest(source: string, change: RequestChange): string | null {
  const before = source.split('\n');
  const after = before.map((line) => applyChange(line, change));
  return after.filter((line, at) => line !== before[at]).length === 1 ? after.join('\n') : null;
}

/** Changes `read: '…'` or `read: { request: '…' }`. Returns any other line unchanged. */
export function applyChange(line: string, change: RequestChange): string {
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
