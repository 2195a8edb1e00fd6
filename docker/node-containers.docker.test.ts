// @module-tag gate
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Cluster, Node, Pausable } from '../core/cluster/cluster.ts';
import type { FaultNode } from '../core/faults/fault-cluster.ts';
import { eventually } from '../core/testing/eventually.ts';
import { itAsRoot } from '../core/testing/root.ts';
import type { ContainerNode } from './container-node.ts';
import { connectEngine } from './engine.ts';
import { askChatter, chatterOptions, startChatter, waitForChatter } from './testing/chatter.ts';
import { freshRunId } from './testing/leftovers.ts';

describe('a node', () => {
  let cluster: Cluster;
  let node: FaultNode & Pausable;
  const runId = freshRunId();
  beforeAll(async () => {
    cluster = await startChatter({ ...chatterOptions(runId), nodes: ['n1', 'n2'] });
    node = cluster.nodes[0]! as Node & Pausable;
    await answer();
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  const answer = () => waitForChatter(node);

  it('keeps its address and data across a kill', async () => {
    const { starts } = await answer();
    await node.kill();
    expect(await node.isRunning()).toBe(false);
    await expect(askChatter(node)).rejects.toThrow();
    await node.start();
    expect(await node.isRunning()).toBe(true);
    expect(await answer()).toMatchObject({ id: 'n1', starts: starts + 1 });
  });

  it('remembers an exit that dtest did not cause, across a later kill and start', async () => {
    const own = node as ContainerNode;
    const listExits = async () => (await own.incarnations()).flatMap(({ exit }) => exit ?? []);
    await own.kill();
    await own.start();
    await answer();
    expect(await listExits()).toEqual([]);
    await own.container().kill({ signal: 'SIGKILL' });
    await own.container().wait();
    await own.kill();
    await own.start();
    await answer();
    expect(await listExits()).toMatchObject([{ signal: 'SIGKILL', code: 137 }]);
  });

  it('ignores a kill when dead and a start when running', async () => {
    await node.kill();
    await node.kill();
    await node.start();
    const { starts } = await answer();
    await node.start();
    expect(await answer()).toMatchObject({ starts });
  });

  it('makes no progress while paused, and continues when resumed', async () => {
    const [, other] = cluster.nodes;
    const { starts } = await answer();
    await node.pause();
    await node.pause();
    expect(await node.isRunning()).toBe(true);
    await node.start();
    const heardOf = async () => (await askChatter(other!)).heard.n1!;
    const still = await heardOf();
    const otherStarts = (await askChatter(other!)).starts;
    expect(otherStarts).toBe(1);
    await node.resume();
    await node.resume();
    await eventually('greetings again', async () => (await heardOf()) > still);
    expect(await answer()).toMatchObject({ starts });
  });

  it('can be killed while paused, and started afterwards', async () => {
    const { starts } = await answer();
    await node.pause();
    await node.kill();
    expect(await node.isRunning()).toBe(false);
    await node.resume();
    await node.start();
    expect(await answer()).toMatchObject({ starts: starts + 1 });
  });

  it('can be paused while it waits for CPU', async () => {
    if (!node.limitCpu) throw new Error('expected a node whose processor can be rationed');
    await node.kill();
    // It is busy starting up.
    await node.start();
    await node.limitCpu(0.01);
    for (let round = 0; round < 10; round++) {
      await expect(node.pause()).resolves.toBeUndefined();
      await node.resume();
    }
    await node.limitCpu(null);
    await answer();
  });

  it('rejects a pause when dead', async () => {
    await node.kill();
    await expect(node.pause()).rejects.toThrow('not running');
    await node.start();
  });

  it('keeps its output across restarts', async () => {
    const lines = async () => (await node.logs()).match(/n1 listens\n/g)?.length ?? 0;
    const before = await lines();
    await answer();
    await node.kill();
    await node.start();
    await answer();
    expect(before).toBeGreaterThan(0);
    await eventually('one more line', async () => (await lines()) > before);
  });

  it('is throttled to its CPU quota until the limit is lifted', async () => {
    if (!node.limitCpu) throw new Error('expected a node whose processor can be limited');
    const { docker } = await connectEngine();
    const own = async () => {
      const all = await docker.listContainers({ filters: { name: [`${runId}-n1$`] } });
      return docker.getContainer(all[0]!.Id);
    };
    /** The number of throttled periods during a burst of work. */
    const throttled = async (): Promise<number> => {
      const container = await own();
      const count = async () =>
        (await container.stats({ stream: false })).cpu_stats.throttling_data.throttled_periods;
      const before = await count();
      const work =
        'const end = process.cpuUsage().user + 2e4; while (process.cpuUsage().user < end);';
      const exec = await container.exec({ Cmd: ['node', '-e', work], AttachStdout: true });
      const output = await exec.start({});
      await once(output.resume(), 'end');
      return (await count()) - before;
    };
    await node.limitCpu(0.04);
    expect(await throttled()).toBeGreaterThan(3);
    await node.limitCpu(null);
    expect(await throttled()).toBe(0);
  });

  itAsRoot('sees a skewed wall clock until it is corrected', async () => {
    // This also requires x86-64 and a local Docker daemon.
    if (!node.setWallClock) return;
    const aheadMs = async () => (await answer()).wallMs - Date.now();
    await node.setWallClock(3_600_000);
    expect(Math.abs((await aheadMs()) - 3_600_000)).toBeLessThan(600_000);
    await node.setWallClock(0);
    expect(Math.abs(await aheadMs())).toBeLessThan(600_000);
  });

  it('has no capabilities', async () => {
    expect(await answer()).toMatchObject({ capabilities: '0000000000000000' });
  });
});
