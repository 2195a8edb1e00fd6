import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { assertOwnsPorts } from './listening-ports.ts';
import { createLocalNode } from './node.ts';
import { sendToGroup } from './process-group.ts';
import { processTable } from './process-table.ts';

const root = mkdtempSync(join(tmpdir(), 'dtest-family-'));
afterAll(() => rmSync(root, { recursive: true }));

const server = `
  process.on('SIGTERM', () => process.exit());
  const server = net.createServer().listen(0, '127.0.0.1', () =>
    console.log(JSON.stringify([process.pid, server.address().port])));`;

/** Starts a node whose server has its own session, and whose parent has exited. */
async function startDetached(environment: 'process.env' | '{}') {
  const directory = mkdtempSync(join(root, 'node-'));
  const detach = `child_process.spawn(process.execPath, ['-e', ${JSON.stringify(server)}], { detached: true, stdio: 'inherit', env: ${environment} }).unref()`;
  const command = [
    'sh',
    '-c',
    '"$0" -e "$1"; echo detached; exec sleep 600',
    process.execPath,
    detach,
  ];
  const node = createLocalNode({
    id: 'n1',
    directory,
    fileLogs: { directory, patterns: [], locate: String },
    getProgram: () => ({ command, environment: {}, files: {} }),
    addresses: {},
    listens: [],
    awaited: [],
    onSpawn: () => Promise.resolve(),
  });
  await node.start();
  const readLog = (): string => readFileSync(join(directory, 'node.log'), 'utf8');
  await eventually('the server', () => readLog().includes(']') && readLog().includes('detached'));
  const [pid, port] = JSON.parse(/\[.*\]/u.exec(readLog())![0]) as [number, number];
  const identity = await processTable.look(pid);
  onTestFinished(async () => {
    await node.kill();
    if ((await processTable.look(pid))?.startedAt === identity?.startedAt)
      sendToGroup(pid, 'SIGKILL');
  });
  return { node, pid, addresses: [{ host: '127.0.0.1', port }] };
}

describe('a daemon of a node', () => {
  it('is paused, resumed and killed with it, unlike that of another node', async () => {
    const [{ node, pid, addresses }, other] = await Promise.all([
      startDetached('process.env'),
      startDetached('process.env'),
    ]);
    const listStates = () =>
      Promise.all([pid, other.pid].map(async (each) => (await processTable.look(each))?.isStopped));
    await assertOwnsPorts('n1', await node.pids(), addresses);
    await node.pause();
    expect(await listStates()).toEqual([true, false]);
    await node.resume();
    expect(await listStates()).toEqual([false, false]);
    await node.kill();
    expect(await listStates()).toEqual([undefined, false]);
  });

  it('gets SIGTERM when the node is stopped', async () => {
    const { node, pid } = await startDetached('process.env');
    expect(await node.stop()).toBe(true);
    expect(await processTable.look(pid)).toBeNull();
  });

  it.runIf(isLinux())('is adopted and reaped, even if it has cleared its environment', async () => {
    const { node, pid, addresses } = await startDetached('{}');
    await assertOwnsPorts('n1', await node.pids(), addresses);
    const parent = (await processTable.look(pid))?.parent;
    expect(readFileSync(`/proc/${parent}/cmdline`, 'utf8')).toContain('subreaper-main');
    await node.kill();
    expect([pid, parent].filter((each) => existsSync(`/proc/${each}`))).toEqual([]);
  });
});

it('reports a port that a process outside the node serves', { skip: !isLinux() }, async () => {
  const [{ node }, other] = await Promise.all([startDetached('{}'), startDetached('{}')]);
  await expect(assertOwnsPorts('n1', await node.pids(), other.addresses)).rejects.toThrow(
    'in the foreground',
  );
});
