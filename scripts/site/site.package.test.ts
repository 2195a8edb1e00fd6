// Builds the site as its workflow does, and reads it in a browser.
// cspell:ignore networkidle localsearch
import { readFile } from 'node:fs/promises';
import { type Server, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { execa } from 'execa';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findBrowser, launchBrowser, watchedPage } from '../../reports/testing/browser.ts';
import { root } from './contents.ts';

const chromium = findBrowser();
const base = '/dtest';
const built = join(import.meta.dirname, '.vitepress/dist');
const types: Record<string, string> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
};

describe.skipIf(chromium === undefined)('the site', () => {
  let server: Server;
  let browser: Browser;
  let address: string;

  beforeAll(async () => {
    await execa('npm', ['run', 'site:build'], {
      cwd: root,
      env: { DTEST_SITE_BASE: base, NODE_ENV: 'development' },
    });
    server = createServer(({ url = '' }, response) => {
      const path = url.slice(base.length).replace(/\/$/, '/index.html');
      readFile(join(built, path)).then(
        (body) =>
          response
            .setHeader('content-type', types[extname(path)] ?? 'application/octet-stream')
            .end(body),
        () => response.writeHead(404).end(),
      );
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    address = `http://127.0.0.1:${(server.address() as AddressInfo).port}${base}`;
    browser = await launchBrowser(chromium!);
  });

  afterAll(async () => {
    await browser.close();
    server.close();
  });

  it('has a configuration without type errors', async () => {
    const { stdout } = await execa('tsc', ['-p', 'scripts/site'], {
      cwd: root,
      preferLocal: true,
      reject: false,
    });
    expect(stdout).toBe('');
  });

  it('shows a real failure and a real benchmark on its first page', async () => {
    await using watched = await watchedPage(browser);
    const { page } = watched;
    await page.goto(`${address}/`);
    expect(await page.locator('.vp-doc pre').innerText()).toContain('lost write');
    for (const [at, text] of ['lost write', 'paxos'].entries()) {
      const frame = page.locator('iframe').nth(at);
      await frame.scrollIntoViewIfNeeded();
      await frame.contentFrame().getByText(text).first().waitFor();
    }
    expect(watched.complaints).toEqual([]);
  });

  it('draws the diagram of the architecture', async () => {
    await using watched = await watchedPage(browser);
    await watched.page.goto(`${address}/contributing/architecture.html`);
    expect(await watched.page.locator('.diagram svg').first().textContent()).toContain('checkers');
  });

  it('copies only the command of a session', async () => {
    await using watched = await watchedPage(browser);
    const { page } = watched;
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await page.goto(`${address}/manual/test-a-service.html`, {
      waitUntil: 'networkidle',
    });
    const session = page.locator('.language-console', { hasText: '$ dtest try' });
    await session.locator('button.copy').click({ force: true });
    await page.locator('button.copied').waitFor({ state: 'attached' });
    expect(await page.evaluate('navigator.clipboard.readText()')).toMatch(/^dtest try$/u);
  });

  it.each([
    ['continuous integration', '/manual/ci.html'],
    ['fsync', '/manual/simulator.html'],
    ['known bug', '/manual/bugs.html'],
    ['exit code', '/reference/configuration.html'],
    ['docker compose', '/manual/compose.html'],
    ['grpc', '/manual/clients.html'],
  ])('finds "%s" on %s', async (query, path) => {
    await using watched = await watchedPage(browser);
    const { page } = watched;
    await page.goto(`${address}/`, { waitUntil: 'networkidle' });
    await page.getByRole('button', { name: 'Search' }).click();
    await page.locator('#localsearch-input').fill(query);
    expect(await page.locator('a.result').first().getAttribute('href')).toContain(`${base}${path}`);
  });
});
