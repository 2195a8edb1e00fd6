import { existsSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { execa } from 'execa';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../core/testing/eventually.ts';
import { sampleBench } from '../../../commands/bench/compare/testing/sample-bench.ts';
import type { WatchedPage } from '../../../reports/testing/browser.ts';
import { lacksBrowser, overflow, shareBrowser } from '../../../reports/testing/shared-browser.ts';
import { bin } from '../../testing/installation.ts';
import { sampleEvents } from './testing/sample-store.ts';
import { serveSampleStore, serverOf } from './testing/served-store.ts';

/** Set `DTEST_SCREENSHOTS=directory` to save screenshots of the pages. */
const pictures = process.env.DTEST_SCREENSHOTS;
const { store, url, requestDeletion } = await serveSampleStore();

async function keep(page: Page, name: string): Promise<void> {
  if (pictures === undefined) return;
  await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true });
}

/** The page gives no signal when it is done. */
function until(page: Page, condition: string): Promise<unknown> {
  return eventually(condition, async () => (await page.evaluate(condition)) === true);
}

/** A page of this server shows no message, except that something was not found. */
function expectNoComplaints({ complaints }: WatchedPage): void {
  expect(complaints.filter((each) => !each.includes('404'))).toEqual([]);
}

describe.skipIf(lacksBrowser)('in a browser (skipped without Chromium)', () => {
  const { visit } = shareBrowser();
  const ids = fill();
  const comparison = `compare?run=${ids.bench}&run=${ids.slowerBench}`;
  const addresses = {
    list: '',
    filtered: '?verdict=invalid',
    run: `run/${ids.run}`,
    bench: `run/${ids.bench}`,
    trends: 'trends?kind=run&system=raft',
    compare: comparison,
    missing: 'run/none/none',
  };

  it.each([
    ['light', 1280],
    ['dark', 1280],
    ['light', 400],
    ['dark', 3840],
  ] as const)(
    'every page renders without errors or other servers in %s at %i px',
    async (colorScheme, width) => {
      for (const [name, address] of Object.entries(addresses)) {
        const watched = await visit(url + address, { width, colorScheme });
        const { page, requests } = watched;
        await keep(page, `${name}-${colorScheme}-${width}`);
        expect(await page.evaluate(overflow), name).toBe(0);
        expect(await page.evaluate('getComputedStyle(document.body).marginTop'), name).toBe('0px');
        expectNoComplaints(watched);
        expect(
          requests.filter((each) => !each.startsWith(url) && !each.startsWith('data:')),
        ).toEqual([]);
      }
    },
  );

  it('can be used with the keyboard alone', async () => {
    const { page } = await visit(url);
    await page.keyboard.press('Tab');
    expect(await page.evaluate('document.activeElement.className')).toBe('skip');
    await page.locator('select[name=kind]').focus();
    await page.keyboard.type('bench');
    await page.locator('button', { hasText: 'Show' }).focus();
    await page.keyboard.press('Enter');
    await page.waitForURL(/kind=bench/u);
    const boxes = page.locator('input[type=checkbox]');
    for (const box of [boxes.nth(0), boxes.nth(1)]) {
      await box.focus();
      await page.keyboard.press('Space');
    }
    await page.locator('button', { hasText: 'Compare' }).focus();
    await page.keyboard.press('Enter');
    await page.waitForURL(/\/compare\?run=.*&run=/u);
    expect(await page.locator('h1').textContent()).toMatch(
      /^In throughput .* is (slower|faster) than/u,
    );
  });

  it('watches a simulated run until it becomes its report', async () => {
    const args = ['run', 'register', '--world', 'sim', '--time', '10h', '--store', store.path];
    const running = execa(process.execPath, [bin, ...args, '--nodes', '3'], {
      cwd: store.path,
      reject: false,
    });
    onTestFinished(() => void running.kill('SIGKILL'));
    await eventually('the run', () => existsSync(join(store.path, 'latest/test.json')));
    const id = relative(realpathSync(store.path), realpathSync(join(store.path, 'latest')));
    const watched = await visit(`${url}run/${id}`);
    const { page } = watched;
    const readOperations = `Number(document.querySelector('[data-show="ok"]').textContent.replaceAll(',', ''))`;
    await until(page, `${readOperations} > 0`);
    await until(page, `${readOperations} > ${String(await page.evaluate(readOperations))}`);
    await keep(page, 'live');
    expect((await requestDeletion(id)).status).toBe(409);

    running.kill('SIGINT');
    await page.waitForURL(`${url}run/${id}/file/report.html`);
    expect(await page.locator('#verdict').innerText()).toContain('register on raft (sim, 3 nodes');
    await page.getByRole('link', { name: 'n2', exact: true }).click();
    expect(await page.locator('body').innerText()).toContain('role is now');
    await page.goBack();
    await page.getByRole('link', { name: 'All results' }).click();
    await page.waitForURL(url);
  });

  it('says so if the server has stopped', async () => {
    const server = await serverOf(store);
    const { page } = await visit(`${server.url}run/${ids.live}`);
    await until(page, `document.querySelector('[data-show="ok"]').textContent === '1,000'`);
    await server[Symbol.asyncDispose]();
    await until(page, `document.title.startsWith('no connection')`);
    expect(await page.locator('main').innerText()).not.toContain('running');
  });

  it('follows a benchmark in progress, with its stage and metrics so far', async () => {
    const bench = sampleBench({ seed: 6, subjects: ['raft', 'paxos'], rounds: 3 });
    const id = store.bench({ ...bench, name: 'bench-live', rounds: bench.rounds.slice(0, 2) });
    const stage = { schema: 1, done: 2, rounds: 12, stage: 'measuring', leftMs: 42_000 };
    const progress = { ...stage, cell: '<b>raft</b> n3 c64', ok: 12_345, errors: 0 };
    store.file(`${id}/progress.json`, progress);
    store.setOwner(id, 'running');
    const watched = await visit(`${url}run/${id}`);
    const { page } = watched;
    await until(page, `document.querySelector('[data-show="done"]').textContent === '2 of 12'`);
    await until(
      page,
      `document.querySelector('[data-show="cell"]').textContent.startsWith('<b>raft')`,
    );
    await keep(page, 'live-bench');
    const rows = `document.querySelectorAll('[data-figures] tbody tr').length`;
    expect(await page.evaluate(rows)).toBe(2);
    store.bench({ ...bench, name: 'bench-live', rounds: bench.rounds.slice(0, 4) });
    await until(page, `${rows} === 4`);
    for (const file of ['progress.json', '.owner']) store.remove(`${id}/${file}`);
    await page.getByText('✓ valid').waitFor();
    expectNoComplaints(watched);
  });

  it('draws comparison charts in a sandbox', async () => {
    const watched = await visit(url + comparison);
    const { page } = watched;
    await page.locator('a', { hasText: 'Charts' }).click();
    await page.waitForURL(/\/compare\/report\?run=/u);
    await until(page, `document.querySelectorAll('.plot.drawn').length >= 3`);
    await keep(page, 'compare-charts');
    expectNoComplaints(watched);
  });

  it('deletes a run by its form', async () => {
    const id = store.run({ number: 400, system: 'gone' });
    const { page } = await visit(`${url}run/${id}`);
    await page.evaluate(`document.querySelector('details').open = true`);
    await page.locator('button.danger').first().click();
    await page.waitForURL(url);
    const answer = await fetch(`${url}run/${id}`);
    expect(answer.status).toBe(404);
  });

  it('sandboxes a report: its script runs but cannot make requests', async () => {
    const { page } = await visit(`${url}run/${ids.run}/file/report.html`);
    await until(page, `document.title.startsWith('ran')`);
    await until(page, `document.title !== 'ran'`);
    expect(await page.evaluate('document.title')).toBe('ran, refused');
  });
});

function fill(): Record<'run' | 'live' | 'bench' | 'slowerBench', string> {
  const ends = ['valid', 'valid', 'valid', 'invalid', 'unknown'] as const;
  const reasons = {
    valid: 'all 30,012 operations on 220 keys are linearizable as cas-register',
    invalid: 'not linearizable in 1 of 99 keys; first key 2: process 9 on n5: read → null',
    unknown: 'kill had no effect that could be seen, so the run proved nothing',
  };
  let run = '';
  for (let number = 0; number < 70; number++) {
    const valid = ends[number % 5] ?? 'valid';
    const system = number % 4 === 3 ? 'paxos' : 'raft';
    const throughput =
      1800 + 300 * Math.sin(number / 5) + (number % 7) * 30 - (number > 50 ? 500 : 0);
    run = store.run({ number, system, valid, reason: reasons[valid], throughput });
  }
  const script = `document.title = 'ran'; fetch('/').then(() => { document.title = 'ran, reached'; }, () => { document.title = 'ran, refused'; });`;
  store.file(`${run}/report.html`, `<!doctype html><title>x</title><script>${script}</script>`);
  const live = store.run({ number: 300, finished: false, events: sampleEvents(2000) });
  const options = { subjects: ['raft', 'paxos'], rounds: 8 };
  const bench = store.bench(sampleBench({ ...options, seed: 1 }));
  const slower = sampleBench({ ...options, seed: 2, speeds: { raft: 0.75, paxos: 0.75 } });
  return { run, live, bench, slowerBench: store.bench({ ...slower, name: 'bench-slower' }) };
}
