/* Turns the changes that the checks propose into lines of the system file. */
import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import type { System } from '../../core/system.ts';
import type { Change, Finding } from './finding.ts';

const literal = String.raw`'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"`;

/** Adds an `edit` to each finding whose change applies to exactly one request in the system's file. */
export async function proposeEdits(
  { file }: System,
  findings: readonly Finding[],
): Promise<readonly Finding[]> {
  if (file === undefined) return findings;
  const lines = (await readFile(file.path, 'utf8')).split('\n');
  return findings.map((finding) => {
    const { change } = finding;
    if (change === undefined) return finding;
    const edits = lines.flatMap((before, at) => {
      const after = applyChange(before, change);
      return after === before
        ? []
        : [{ file: relative('.', file.path), line: at + 1, before, after }];
    });
    const [edit] = edits;
    return edit === undefined || edits.length > 1 ? finding : { ...finding, edit };
  });
}

/** Changes `read: '…'` or `read: { request: '…' }`. Returns any other line unchanged. */
export function applyChange(line: string, change: Change): string {
  const pattern = new RegExp(String.raw`(\b${change.op}: )(\{ request: )?(${literal})`);
  return line.replace(
    pattern,
    (whole, name: string, object: string | undefined, request: string) => {
      if ('answer' in change) {
        const template = request.slice(0, -1).replace(/\s*->.*/, '');
        const answer = change.answer.replaceAll(/['"\\]/g, '\\$&');
        return `${name}${object ?? ''}${template}${answer === '' ? '' : ` -> ${answer}`}${request.slice(-1)}`;
      }
      if (object === undefined) return `${name}{ request: ${request}, ${change.condition} }`;
      // A second condition of the same name would replace the first.
      return line.includes(` ${change.condition.split(':')[0] ?? ''}:`)
        ? whole
        : `${whole}, ${change.condition}`;
    },
  );
}
