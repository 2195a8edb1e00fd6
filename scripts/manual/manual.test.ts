import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, Parser } from '@oclif/core';
import { describe, expect, it } from 'vitest';
import { commands } from '../../cli/commands.ts';
import { repeatListFlags } from '../../cli/shared/list-flags.ts';
import {
  listCommands,
  listWrittenPages,
  readBlocks,
  readPage,
  root,
  splitArguments,
} from './blocks.ts';
import { findMissingPiece } from './shown-output.ts';

/** To add to a page that is full, leave out what fewer users need. */
const maxWords: Readonly<Record<string, number>> = {
  'ARCHITECTURE.md': 1700,
  'README.md': 600,
  'benchmarks.md': 1800,
  'bugs.md': 2200,
  'bundled-systems.md': 1300,
  'campaigns.md': 2000,
  'check.md': 1500,
  'ci.md': 1000,
  'clients.md': 3000,
  'compose.md': 1800,
  'detectors.md': 500,
  'evidence.md': 2300,
  'explore.md': 2900,
  'extending.md': 2000,
  'faults.md': 1500,
  'guarantees.md': 2000,
  'how-a-test-works.md': 1800,
  'install.md': 900,
  'libraries.md': 1700,
  'long-runs.md': 500,
  'nodes.md': 1700,
  'simulator.md': 1200,
  'test-a-service.md': 1600,
  'topologies.md': 1800,
  'troubleshooting.md': 1400,
  'verdicts.md': 1700,
  'whole-api.md': 1700,
};

function countWords(pages: readonly string[]): number {
  return pages.flatMap((page) => readPage(page).match(/\S+/g) ?? []).length;
}

describe('the size of the manual', () => {
  it.each(listWrittenPages())('%s is within its limit', (page) => {
    expect(countWords([page])).toBeLessThanOrEqual(maxWords[page.replace('docs/', '')] ?? 0);
  });

  it('the written pages have at most 42,000 words, and all pages at most 86,000', () => {
    expect(countWords(listWrittenPages())).toBeLessThanOrEqual(42_000);
    expect(countWords(globSync('docs/**/*.md', { cwd: root }))).toBeLessThanOrEqual(86_000);
  });
});

const commandsByName: Readonly<Record<string, Command.Class | undefined>> = commands;

describe.each(['README.md', ...listWrittenPages()])('%s', (page) => {
  it('has only blocks that followPage understands', () => {
    const languages = ['console', 'sh', 'diff', 'ts', 'js', 'json', 'text', 'mermaid'];
    const others = readBlocks(page).filter(
      ({ language, file }) => file === undefined && !languages.includes(language),
    );
    expect(others.map(({ place }) => place)).toEqual([]);
  });

  it('calls dtest with valid arguments', async () => {
    for (const { line } of readBlocks(page).flatMap((block) => listCommands(block))) {
      const [name, ...argv] = splitArguments(line) ?? [];
      if (name === undefined || argv.includes('--help')) continue;
      const { flags, args, strict } = commandsByName[name]!;
      const parsed = Parser.parse(repeatListFlags(argv, { ...flags }), { flags, args, strict });
      await expect(parsed, line).resolves.toBeDefined();
    }
  });

  it('names only flags that exist in the commands of its text', () => {
    const unknown = [...readPage(page).matchAll(/`dtest (\w+)([^`]*)`/g)].flatMap(
      ([, name = '', rest = '']) => {
        const known = ['help', 'json', ...Object.keys({ ...commandsByName[name]!.flags })];
        const flags = rest.match(/(?<= --)[\w-]+/g) ?? [];
        return flags.filter((flag) => !known.includes(flag)).map((flag) => `${name} --${flag}`);
      },
    );
    expect(unknown).toEqual([]);
  });
});

it('no message, help text or comment names a page that is gone', () => {
  const exclude = ['**/node_modules', '**/testing/released', '**/*.test.ts', 'dist', 'store'];
  const files = globSync('**/*.{ts,js,mjs,json,md,go,rs,c,yml}', { cwd: root, exclude });
  const gone = files.flatMap((file) =>
    (readPage(file).match(/(?<![\w/.-])docs\/[\w/-]+\.(?:md|json)/g) ?? [])
      .filter((page) => !existsSync(join(root, page)))
      .map((page) => `${file}: ${page}`),
  );
  expect(gone).toEqual([]);
});

it.each([
  ['1 bug in 1 run', null],
  ['1 bug in\n12 runs: … write', null],
  ['1 bug in 2 runs: stale read', '# bug in # run: stale read'],
  ['lost write\n1 bug', '# bug'],
])('of the shown output %j, the missing piece is %j', (shown, missing) => {
  expect(findMissingPiece(shown, '2 bugs in 1,000 runs: lost\n  write')).toBe(missing);
});
