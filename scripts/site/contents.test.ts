import { globSync } from 'node:fs';
import { expect, it } from 'vitest';
import { contentsPage, listPages, listRoutes, readContents, root } from './contents.ts';
import { listDeadAnchors, resolveLink } from './links.ts';

const parts = readContents();
const routes = listRoutes(parts);
const options = { routes, sourceUrl: 'https://example.com/blob/main' };

it('the contents have four parts, and list each page of docs/ once', () => {
  expect(parts.map(({ slug }) => slug)).toEqual([
    'manual',
    'reference',
    'evidence',
    'contributing',
  ]);
  const listed = parts.flatMap(listPages).map(({ path }) => path);
  const pages = globSync('docs/**/*.md', { cwd: root }).filter((path) => path !== contentsPage);
  expect(listed.filter((path) => path.startsWith('docs/')).sort()).toEqual(pages.sort());
});

it('no two pages have one address', () => {
  expect(new Set(routes.values()).size).toBe(routes.size);
});

it.each([
  ['reference/cli.md#dtest-run', '/reference/cli.md#dtest-run'],
  ['bugs.md', '/manual/bugs.md'],
  ['../examples/ci/', '/manual/examples/ci/index.md'],
  ['../index.ts', 'https://example.com/blob/main/index.ts'],
  ['https://jepsen.io/#analyses', 'https://jepsen.io/#analyses'],
])('the link %s of a guide leads to %s', (link, address) => {
  expect(resolveLink(link, 'docs/ci.md', options)).toBe(address);
});

it('a link to a missing file is an error', () => {
  expect(() => resolveLink('gone.ts', 'README.md', options)).toThrow('gone.ts does not exist');
});

it('a link to a missing heading or page is dead', () => {
  const links = ['#top', '/b/#far', '../b/#near', '/c.html#far', 'https://example.com/#far'];
  const pages = new Map([
    ['/a/one.html', `<h1 id="top">${links.map((link) => `<a href="${link}">`).join('')}`],
    ['/b/index.html', '<h2 id="far">'],
  ]);
  expect(listDeadAnchors(pages)).toEqual([
    '../b/#near on /a/one.html',
    '/c.html#far on /a/one.html',
  ]);
});
