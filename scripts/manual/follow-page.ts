// Follows a page in a new project: its files, edits and commands are read from its code blocks.
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { applyDiff } from '../../cli/testing/apply-diff.ts';
import { copyInstallation, importInstalled } from '../../cli/testing/installation.ts';
import { type Block, type Command, listCommands, readBlocks, splitArguments } from './blocks.ts';
import { provideGiven } from './given.ts';
import { shorten } from './shorten.ts';
import { findExitCode, findMissingPiece } from './shown-output.ts';
import { completeSnippet, isSnippet } from './snippets.ts';

/** Puts values from the earlier output into a command, where the page tells the reader to. */
export type Adapt = (line: string, earlierOutput: string) => string;

/** The exit codes of dtest above this one are errors, and not verdicts. */
const maxVerdictCode = 3;
const debuggerInput = /(?<=^\(dlv\) ).*\n?/gm;

export async function followPage(
  page: string,
  adapt: Adapt = (line) => line,
  suite = 'package',
): Promise<void> {
  const reader = new Reader(adapt);
  for (const block of readBlocks(page)) {
    if (block.example !== undefined) reader.enterExample(block.example);
    if (block.isRun && block.suite === suite) await reader.follow(block);
  }
}

class Reader {
  readonly #project = mkdtempSync(join(tmpdir(), 'dtest-manual-'));
  readonly #adapt: Adapt;
  #cwd = this.#project;
  #earlierOutput = '';

  constructor(adapt: Adapt) {
    this.#adapt = adapt;
    onTestFinished(() => rmSync(this.#project, { recursive: true }));
    copyInstallation(this.#project);
    const manifest = join(this.#project, 'package.json');
    const fields = JSON.parse(readFileSync(manifest, 'utf8')) as object;
    writeFileSync(manifest, JSON.stringify({ ...fields, type: 'module' }));
  }

  enterExample(name: string): void {
    this.#cwd = mkdtempSync(join(this.#project, `${name}-`));
    cpSync(join(this.#project, 'node_modules/dtest/examples', name), this.#cwd, {
      recursive: true,
    });
  }

  async follow(block: Block): Promise<void> {
    if (block.given !== undefined) await provideGiven(block.given, this.#cwd);
    if (block.file !== undefined) this.#showFile(block, join(this.#cwd, block.file));
    else if (block.language === 'diff') applyDiff(this.#cwd, block.text);
    else if (block.language === 'json') JSON.parse(block.text);
    else if (isSnippet(block)) await this.#load(block);
    for (const command of listCommands(block)) await this.#run(command, block);
  }

  #showFile({ text, place }: Block, path: string): void {
    if (!existsSync(path)) writeFileSync(path, text);
    const withoutIndentation = (code: string): string => code.replaceAll(/^ +/gm, '');
    expect
      .soft(withoutIndentation(readFileSync(path, 'utf8')), place)
      .toContain(withoutIndentation(text));
  }

  async #load(block: Block): Promise<void> {
    const code = completeSnippet(block, Object.keys(await importInstalled()));
    if (!code.includes('export default defineSystem')) return;
    writeFileSync(join(this.#cwd, 'snippet.ts'), code);
    const { exitCode, output } = await this.#execute('dtest list ./snippet.ts', '');
    // dtest would take it for the project's system.
    rmSync(join(this.#cwd, 'snippet.ts'));
    expect.soft(exitCode, `${block.place}\n${output}`).toBe(0);
  }

  async #run({ line, shown }: Command, { place, varies }: Block): Promise<void> {
    const typed = this.#adapt(shown === '' ? shorten(line) : line, this.#earlierOutput);
    const input = (shown.match(debuggerInput) ?? []).join('');
    const { exitCode, output } = await this.#execute(typed, `${input}\n`);
    this.#earlierOutput += output;

    const context = `${place}: ${typed}\n${output}`;
    const expectedCode = findExitCode(shown);
    const maxCode = splitArguments(line) === null ? 0 : maxVerdictCode;
    if (expectedCode === undefined) expect.soft(exitCode, context).toBeLessThanOrEqual(maxCode);
    else expect.soft(exitCode, context).toBe(expectedCode);
    const lines = shown.split('\n').filter((each) => !each.startsWith('(dlv) '));
    const compared = varies ? lines.slice(0, 1).map((first) => first.replace(/: .*/, '')) : lines;
    expect.soft(findMissingPiece(compared.join('\n'), output), context).toBeNull();
  }

  /** Runs a line in Bash, and remembers the directory in which it has ended. */
  async #execute(line: string, input: string): Promise<{ exitCode: number; output: string }> {
    const lastDirectory = join(this.#project, 'node_modules/.last-directory');
    const script = `trap 'printf %s "$PWD" > "${lastDirectory}"' EXIT\n${line}`;
    const { exitCode = 255, all } = await execa('bash', ['-c', script], {
      cwd: this.#cwd,
      env: {
        PATH: `${join(this.#project, 'node_modules/.bin')}${delimiter}${process.env.PATH}`,
        // The pages show a machine without Docker.
        DOCKER_HOST: `unix://${this.#project}/no-docker.sock`,
        GITHUB_ACTIONS: 'false',
        NO_COLOR: '1',
        TERM: 'dumb',
        npm_config_audit: 'false',
        npm_config_prefer_offline: 'true',
      },
      input,
      all: true,
      reject: false,
    });
    this.#cwd = readFileSync(lastDirectory, 'utf8');
    return { exitCode, output: all };
  }
}
