import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { System } from '../../../../core/system/system.ts';
import type { UserInput } from '../analyze.ts';
import { type InitResult, init } from '../init.ts';

/** Loaded by Node.js itself, which resolves the package by its name. */
const { loadSystem } = createRequire(import.meta.url)(
  '../../../../systems/custom/load.ts',
) as typeof import('../../../../systems/custom/load.ts');

export interface InitProject extends InitResult {
  readonly directory: string;
  /** The source of the system file. */
  readonly text: string;
  readonly load: () => Promise<System>;
}

/** Creates a project with these files and runs `dtest init` in it, by default with `--template`. */
export async function initProject(
  files: Readonly<Record<string, string>>,
  input: UserInput = {},
): Promise<InitProject> {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-init-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  const done = await init({ directory, force: false, template: true, ...input });
  const path = join(directory, done.system);
  return { ...done, directory, text: readFileSync(path, 'utf8'), load: () => loadSystem(path) };
}

/** Formats lines as a Markdown code block. */
export function fence(...lines: readonly string[]): string {
  return ['```sh', ...lines, '```'].join('\n');
}
