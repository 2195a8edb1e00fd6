import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { ownerMark } from '../../worlds/shared/owner.ts';
import { realClock } from '../../worlds/shared/real-clock.ts';
import { resolveSettings } from '../../plan/settings.ts';
import { healthyDisk } from '../../core/cluster/cluster.ts';
import { hasStorage } from '../../core/cluster/real-node.ts';
import { eventually } from '../../core/testing/eventually.ts';
import type { World } from '../../core/cluster/world.ts';
import { raft } from '../../systems/bundled/raft.ts';
import { requireNode } from '../targets.ts';

/** Tests the clock and storage layer of the bundled server in a world with real processes. */
export function testServerFaults(world: World): void {
  it(`a bundled node in ${world.name} follows its skewed clock, and exits when its disk is full`, async () => {
    const workDir = await mkdtemp(join(tmpdir(), 'dtest-host-'));
    await using undo = new AsyncDisposableStack();
    undo.defer(() => rm(workDir, { recursive: true }));
    const settings = resolveSettings(raft, []);
    await using cluster = await world.start({
      runId: basename(workDir),
      owner: ownerMark(),
      keep: false,
      workDir,
      linkFaults: false,
      nodes: ['n1'],
      system: raft,
      settings,
      changed: ['disk', 'clock'],
    });
    const node = cluster.nodes[0]!;
    const { storage } = cluster.nodes.find(hasStorage)!;
    const write = async (): Promise<boolean> => {
      await using client = await raft.driver
        .connect(node, { settings, timeoutMs: 60_000, clock: realClock })
        .catch(() => null);
      return (await client?.invoke({ op: 'write', key: 1, value: 1 }))?.phase === 'ok';
    };
    const aheadMs = async () =>
      Number([...(await node.logs()).matchAll(/"clockAheadMs":(\d+)/g)].at(-1)?.[1]);
    const clock = requireNode(cluster, node.id, 'jumpClock', 'setClockRate');
    await clock.jumpClock(3_600_000);
    expect(await aheadMs()).toBe(3_600_000);
    await clock.setClockRate(2);
    await eventually('a write', write);
    await clock.setClockRate(1);
    expect(await aheadMs()).toBeGreaterThan(3_600_000);

    await storage.setDiskFault({ ...healthyDisk, full: true });
    expect(await write()).toBe(false);
    await eventually('its end', async () => !(await node.isRunning()));
    await eventually('its reason', async () => (await node.logs()).includes('ENOSPC'));
    await storage.setDiskFault(healthyDisk);
    await node.start();
    await eventually('a write', write);
  });
}
