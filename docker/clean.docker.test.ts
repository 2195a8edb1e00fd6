// @module-tag gate
import Docker from 'dockerode';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { eventually } from '../core/testing/eventually.ts';
import { itAsRoot } from '../core/testing/root.ts';
import { docker } from './index.ts';
import { listResources } from './remove.ts';
import { askChatter, chatterOptions, startChatter } from './testing/chatter.ts';
import { freshRunId, isInUse, listLeftovers, listHostPaths } from './testing/leftovers.ts';

describe('clean', () => {
  const children: ChildProcess[] = [];
  afterEach(() => {
    for (const child of children.splice(0)) child.kill('SIGKILL');
  });

  const hold = (runId: string) => {
    const script = join(import.meta.dirname, 'testing', 'hold.ts');
    const child = spawn(process.execPath, [script, runId, runId], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    children.push(child);
    return child;
  };
  const crash = async (child: ChildProcess) => {
    child.kill('SIGKILL');
    await once(child, 'exit');
  };
  const cleanAfter = (owner: string) =>
    docker.clean({ isAlive: (each) => each !== owner, includeKept: false });

  it('removes the resources of a run killed during faults, and spares a live run', async () => {
    const options = { ...chatterOptions(freshRunId()), nodes: ['n1', 'n2'] };
    await using living = await startChatter(options);
    const runId = freshRunId();
    const child = hold(runId);
    await once(child.stdout, 'data');
    await crash(child);
    expect(await listLeftovers(runId)).toHaveLength(16);
    expect(await cleanAfter(runId)).toEqual([
      `run ${runId}: removed 10 containers, 5 volumes, 1 network`,
    ]);
    expect(await listLeftovers(runId)).toEqual([]);
    expect(await listLeftovers(options.runId)).toHaveLength(7);
    expect(await askChatter(living.nodes[0]!)).toMatchObject({ id: 'n1' });
  });

  // Only root can look into Docker's directories.
  itAsRoot('leaves no bridge, mount or namespace of a killed run on the host', async () => {
    const runId = freshRunId();
    const child = hold(runId);
    await once(child.stdout, 'data');
    await crash(child);
    const places = await listHostPaths(runId);
    expect(places.filter((place) => !isInUse(place))).toEqual([]);
    await cleanAfter(runId);
    expect(places.filter(isInUse)).toEqual([]);
  });

  it('removes the resources of a run killed during startup', async () => {
    const runId = freshRunId();
    const child = hold(runId);
    await eventually('the first things of the run', async () =>
      (await listLeftovers(runId)).some((thing) => thing.startsWith('container')),
    );
    await crash(child);
    expect(await cleanAfter(runId)).toHaveLength(1);
    // Requests that the daemon received before the crash may complete after the first clean.
    await eventually('nothing more to clean', async () => (await cleanAfter(runId)).length === 0);
    expect(await listLeftovers(runId)).toEqual([]);
  });

  it('tolerates partly removed resources and a concurrent clean', async () => {
    const runId = freshRunId();
    const child = hold(runId);
    await once(child.stdout, 'data');
    await crash(child);
    const all = (await listResources(new Docker())).filter(({ mark }) => mark.runId === runId);
    const half = all.filter(({ kind }, at) => kind === 'container' && at % 2 === 0);
    const removals = half.map((each) => each.remove());
    await Promise.all([
      cleanAfter(runId),
      cleanAfter(runId),
      ...removals.map((each) => each.catch(() => undefined)),
    ]);
    expect(await listLeftovers(runId)).toEqual([]);
    expect(await cleanAfter(runId)).toEqual([]);
  });
});
