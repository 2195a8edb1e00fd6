// @module-tag gate
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { bin, resolveInstalled } from '../../cli/testing/installation.ts';
import { listWrittenPages } from './blocks.ts';

const cwd = resolveInstalled('node_modules/dtest');

it('every relative link of the installed manual leads to a file of the package', () => {
  const pages = globSync('**/*.md', { cwd, exclude: ['dist'] });
  expect(pages).toEqual(expect.arrayContaining(['README.md', ...listWrittenPages()]));
  const dead = pages.flatMap((page) => {
    const prose = readFileSync(join(cwd, page), 'utf8').replaceAll(/```[^]*?```/g, '');
    return (prose.match(/(?<=\]\()(?!https?:)[^)#\s]+/g) ?? [])
      .filter((link) => !existsSync(join(cwd, dirname(page), link)))
      .map((link) => `${page}: ${link}`);
  });
  expect(dead).toEqual([]);
});

it('the help names the installed manual', async () => {
  const { stdout } = await execa(process.execPath, [bin, '--help']);
  expect(stdout).toContain(join('node_modules', 'dtest', 'docs', 'README.md'));
});
