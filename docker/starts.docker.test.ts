// @module-tag gate
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { canExportData } from '../core/cluster/real-node.ts';
import type { Launch } from '../core/system/system.ts';
import type { ContainerNode } from './container-node.ts';
import { connectEngine } from './engine.ts';
import { docker } from './index.ts';
import { listResources } from './remove.ts';
import { chatter, chatterOptions } from './testing/chatter.ts';
import { freshRunId } from './testing/leftovers.ts';

/** Counts its starts on the volume and in the container's own file system, and exits. */
const script = `
printf x >> "$1/starts"; printf x >> /tmp/starts
echo "$2 \${ONLY_FIRST-unset} $(cat "$1/starts") $(cat /tmp/starts) $(cat "$1/kind")"`;

const launch: Launch = {
  ...chatter.launch,
  command: ({ dataDir, start = '' }) => ['sh', '-c', script, 'sh', dataDir, start],
  environment: ({ start }) => (start === 'first' ? { ONLY_FIRST: 'set' } : {}),
  files: ({ start = '' }) => ({ kind: start }),
};

it('a node keeps its files and its log when its command changes, and leaves nothing behind', async () => {
  const runId = freshRunId();
  const directory = mkdtempSync(join(tmpdir(), 'dtest-starts-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  {
    const options = { ...chatterOptions(runId), nodes: ['n1'], linkFaults: false };
    await using cluster = await docker.start({ ...options, system: { ...chatter, launch } });
    const node = cluster.nodes[0] as ContainerNode;
    for (const isWiped of [false, true]) {
      await node.container().wait();
      if (isWiped) node.recordWipe?.();
      await node.start();
    }
    await node.container().wait();
    expect((await node.logs()).trimEnd().split('\n')).toEqual([
      'first set x x first',
      'restart unset xx xx restart',
      'wiped unset xxx xxx wiped',
    ]);
    if (canExportData(node)) await node.exportData(directory, 1e6);
    expect(readFileSync(join(directory, 'var-lib-dtest.tar'), 'latin1')).toContain('xxx');
  }
  const engine = await connectEngine();
  const left = await listResources(engine.docker);
  expect(left.filter(({ mark }) => mark.runId === runId)).toEqual([]);
  const filters = { label: [`dtest.run=${runId}`] };
  expect(await engine.docker.listImages({ all: true, filters })).toEqual([]);
});

it.each(['kill', 'stop'] as const)('a node that is starting is down after %s', async (method) => {
  const options = { ...chatterOptions(freshRunId()), nodes: ['n1'], linkFaults: false };
  await using cluster = await docker.start(options);
  const node = cluster.nodes[0] as ContainerNode;
  await node.kill();
  await Promise.all([node.start(), node[method]()]);
  expect(await node.isRunning()).toBe(false);
  expect((await node.incarnations()).filter(({ exit }) => exit !== undefined)).toEqual([]);
});
