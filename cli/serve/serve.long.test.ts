import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { bin } from '../testing/installation.ts';

const root = join(import.meta.dirname, '../..');
const store = mkdtempSync(join(tmpdir(), 'dtest-serve-cli-'));
afterAll(() => {
  rmSync(store, { recursive: true, force: true });
});

function dtest(...args: readonly string[]) {
  const command = [bin, ...args];
  return execa(process.execPath, command, { reject: false, timeout: 500_000 });
}

const serve = (...args: readonly string[]) => dtest('serve', '--store', store, ...args);

/** Waits for the URL that the server prints once it is listening. */
async function addressOf(output: AsyncIterable<unknown>): Promise<string> {
  let text = '';
  for await (const chunk of output) {
    text += String(chunk);
    const [url] = /http:\/\/\S+/u.exec(text) ?? [];
    if (url !== undefined) return url;
  }
  throw new Error(`expected an address, got ${text}`);
}

describe('dtest serve', () => {
  it('prints its URL, responds, and exits with code 0 on Ctrl-C while a page follows a run', async () => {
    const args = 'run --world sim --nodes 3 --time 2s --nemesis none --quiet --json'.split(' ');
    const running = await dtest(...args, '--store', store);
    const { path } = JSON.parse(running.stdout) as { readonly path: string };
    const id = path.slice(store.length + 1);
    const server = serve('--port', '0');
    const url = await addressOf(server.stdout);
    expect(await (await fetch(url)).text()).toContain(id);
    const live = await fetch(`${url}run/${id}/live`);
    expect(await live.text()).toContain('"state":"finished"');
    const report = await fetch(`${url}run/${id}/file/report.html`);
    expect(report.status).toBe(200);
    await report.body?.cancel();
    server.kill('SIGINT');
    expect((await server).exitCode).toBe(0);
  });

  it('rejects a results directory that is a file', async () => {
    const args = ['serve', '--port', '0', '--store', join(root, 'package.json')];
    const { exitCode, stderr } = await dtest(...args);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('to be a directory, got')]);
  });

  it('rejects a port that is in use and suggests --port 0', async () => {
    const first = serve('--port', '0');
    const { port } = new URL(await addressOf(first.stdout));
    const { exitCode, stderr } = await serve('--port', port);
    first.kill('SIGTERM');
    expect([exitCode, stderr]).toEqual([
      254,
      expect.stringContaining('--port 0 picks a free port'),
    ]);
    expect((await first).exitCode).toBe(0);
  });

  it('rejects a non-loopback host without --allow-remote', async () => {
    const { exitCode, stderr } = await serve('--port', '0', '--host', '0.0.0.0');
    expect(exitCode).toBe(254);
    expect(stderr).toContain('with --allow-remote, other machines can connect');
  });
});
