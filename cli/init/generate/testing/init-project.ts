import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { UserInput } from '../analyze.ts';
import { type InitResult, init } from '../init.ts';

/** Creates a project with these files and runs `dtest init` in it, by default with `--template`. */
export async function initProject(
  files: Readonly<Record<string, string>>,
  input: UserInput = {},
): Promise<InitResult & { readonly directory: string; readonly text: string }> {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-init-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  const done = await init({ directory, force: false, template: true, ...input });
  return { ...done, directory, text: readFileSync(join(directory, done.system), 'utf8') };
}

/** Formats lines as a Markdown code block. */
export function fence(...lines: readonly string[]): string {
  return ['```sh', ...lines, '```'].join('\n');
}
