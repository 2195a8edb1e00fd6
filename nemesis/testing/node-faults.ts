import { globSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { assertFaultsWork } from '../../core/faults/preflight.ts';
import { hasStorage } from '../../core/cluster/real-node.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { isRoot, itAsRoot } from '../../core/testing/root.ts';
import type { World } from '../../core/cluster/world.ts';
import { canSetWallClocks } from '../../worlds/local/wall-clock.ts';
import { nemeses } from '../index.ts';
import { type WitnessCluster, startWitnessCluster } from './witness-cluster.ts';
import { ask, secondsAhead } from './witness.ts';

const [faketime] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1');

/**
 * Contract tests for every world with real processes: a program observes each fault until it is
 * healed.
 */
export function testNodeFaults(world: World): void {
  // Only root can mount the volumes of local processes.
  describe.runIf(isRoot || world.name === 'docker')(`a program in ${world.name}`, () => {
    let stand: WitnessCluster;
    beforeAll(async () => {
      stand = await startWitnessCluster(world, {
        changed: ['disk'],
        upgrade: { settings: { version: '2' } },
      });
    });
    afterAll(() => stand[Symbol.asyncDispose]());
    const call = (...args: unknown[]) => ask(stand.node, ...args);
    const read = async (name: string) => String(await call('read', name));
    const logged = async (line: string) => (await stand.node.logs()).split(line).length - 1;
    const untilAhead = (isWanted: (seconds: number) => boolean) =>
      eventually('another time of day', async () => isWanted(await secondsAhead(stand.node)));

    it('keeps unsynced bytes across a kill, but only synced ones across a power loss', async () => {
      await call('write', 'killed', 100, false);
      await stand.under('kill:all', async () => expect(await call('epoch')).toBe('no answer'));
      expect(await read('killed')).toHaveLength(100);
      await call('write', 'log', 4096, true);
      await call('write', 'log', 8192, false);
      await stand.under('power:one');
      expect(await read('log')).toHaveLength(4096);
    });

    it('finds a part of its last write after power:torn', async () => {
      await call('write', 'torn', 4096, true);
      await call('write', 'torn', 8192, false);
      expect(await stand.under('power:torn')).toMatchObject({ tally: { tornFiles: 1 } });
      expect(await read('torn')).toMatch(/^x{4097,12287}$/);
    });

    it.each([
      ['full', /ENOSPC/],
      ['read-only', /EROFS/],
      ['sync-error', /EIO/],
    ])('cannot write under disk:%s', async (variant, code) => {
      await call('write', variant, 10, true);
      await stand.under(`disk:${variant}`, async () =>
        expect(await call('write', 'more', 100_000, true)).toMatch(code),
      );
      expect(await call('write', variant, 100_000, true)).toBe('ok');
      expect(await read(variant)).toHaveLength(100_010);
    });

    itAsRoot('waits for its syncs under disk:slow', async () => {
      const sync = async (times: number) => {
        for (let done = 0; done < times; done++) await call('write', 'slow', 1, true);
      };
      await stand.under(
        'disk:slow',
        async () => {
          const startMs = performance.now();
          await sync(4);
          // A lower bound holds on any machine: the throttle allows five writes per second.
          expect(performance.now() - startMs).toBeGreaterThan(350);
        },
        { intensity: 'medium' },
      );
      const limits = '/sys/fs/cgroup/blkio/blkio.throttle.write_iops_device';
      expect(await call('file', limits)).not.toMatch(/ 5\n/);
      expect(await call('file', '/proc/self/cgroup')).not.toContain('/dtest-');
    });

    it('finds the chosen file corrupted or truncated, and no files after a wipe', async () => {
      for (const name of ['a.wal', 'b.wal']) await call('write', name, 1000, true);
      await stand.under('corrupt:one', undefined, { file: 'a.*' });
      await stand.under('corrupt:truncate', undefined, { file: 'b.*', intensity: 'low' });
      expect((await read('a.wal')).replaceAll('x', '')).toHaveLength(10);
      expect(await read('b.wal')).toBe('x'.repeat(990));
      await stand.under('wipe:one');
      expect(await read('a.wal')).toBe('ENOENT');
    });

    it('gets a damaged file back only if it has not written to it since', async () => {
      const { storage } = [stand.node].find(hasStorage)!;
      const damage = { kind: 'truncate', amount: 3, seed: 1, file: 'mine' } as const;
      await expect(storage.damage({ ...damage, file: '../synced' })).rejects.toThrow(
        'expected a file',
      );
      await call('write', 'mine', 10, true);
      await storage.damage(damage);
      expect([await storage.repair(), await read('mine')]).toEqual([true, 'x'.repeat(10)]);
      await storage.damage(damage);
      await call('write', 'mine', 1, true);
      expect([await storage.repair(), await read('mine')]).toEqual([false, 'x'.repeat(8)]);
    });

    it.each(['stop:one', 'restart:rolling'])('gets SIGTERM from %s', async (variant) => {
      const before = await logged('stopped');
      await stand.under(variant);
      expect(await logged('stopped')).toBe(before + 1);
    });

    it('restarts repeatedly in a crash loop', async () => {
      const before = await logged('started');
      await stand.under('restart:crash-loop', () =>
        eventually('two starts', async () => (await logged('started')) >= before + 2),
      );
    });

    it('is killed again after it was started under restart:during-start', async () => {
      await stand.under(
        'restart:during-start',
        async () => {
          await eventually('a start', () => stand.node.isRunning());
          await eventually('a kill', async () => !(await stand.node.isRunning()));
        },
        { intensity: 'low' },
      );
    });

    it('runs in its second version on the same data, and then in the first again', async () => {
      await call('write', 'shared', 1, true);
      const before = await logged('started 1');
      await stand.under('upgrade:all', async () => {
        await eventually('version 2', async () => (await logged('started 2')) === 1);
        await eventually('the old data', async () => (await read('shared')) === 'x');
      });
      expect(await logged('started 1')).toBe(before + 1);
    });

    itAsRoot(
      'reads a wall clock that jumps back, strobes or drifts',
      async () => {
        await stand.under('wall-clock:back', async () =>
          expect(await secondsAhead(stand.node)).toBe(-10),
        );
        await stand.under('wall-clock:strobe', async () => {
          for (const wanted of [0, 10, 0]) await untilAhead((seconds) => seconds === wanted);
        });
        await stand.under('wall-clock:drift', () => untilAhead((seconds) => seconds >= 1));
        expect(await secondsAhead(stand.node)).toBe(0);
      },
      canSetWallClocks,
    );

    it.skipIf(isRoot).each([
      ['disk', 'slow', 'disk:full'],
      ['limit', 'open-files', 'limit:memory'],
    ])(
      'is spared %s:%s without root, which is refused in advance',
      async (kind, variant, other) => {
        const checking = assertFaultsWork([{ kind, variant }], [nemeses[kind]!], stand.cluster);
        await expect(checking).rejects.toThrow(
          `the fault "${kind}:${variant}" cannot be injected: expected dtest to run as root on the Docker host, but it is not root. Run it there with sudo, or use another variant, such as ${other}`,
        );
      },
    );

    itAsRoot('cannot open files under limit:open-files', async () => {
      const limits = await call('file', '/proc/self/limits');
      await stand.under(
        'limit:open-files',
        async () => expect(await call('open')).toMatch(/^(no answer|EMFILE)$/),
        { intensity: 'low' },
      );
      expect(await call('file', '/proc/self/limits')).toBe(limits);
      expect(await call('open')).toBe(20);
    });

    it('gets no more memory under limit:memory', async () => {
      await stand.under(
        'limit:memory',
        async () => {
          expect(await call('allocate')).toBeTypeOf('string');
          // The node may be about to crash. The runner would wait for that, but this test has no
          // runner.
          await stand.node.kill();
        },
        { intensity: 'low' },
      );
      expect(await call('allocate')).toBe(1);
    });

    it('runs several times slower when it is starved', async () => {
      await stand.under(
        'starve:one',
        () => eventually('slow work', async () => Number(await call('work')) > 250),
        { intensity: 'low' },
      );
    });
  });

  describe.runIf(isLinux())(`${world.name} without privileges`, () => {
    afterEach(() => vi.unstubAllEnvs());

    // dtest's images have the library.
    it.runIf(faketime !== undefined || world.name === 'docker')(
      'sets clocks by libfaketime, damages files, and says why it cannot cut power',
      async () => {
        vi.stubEnv('DTEST_WALL_CLOCK', 'libfaketime').stubEnv('DTEST_VOLUMES', 'off');
        await using stand = await startWitnessCluster(world, {
          changed: ['wall-clock', 'disk'],
        });
        expect(await ask(stand.node, 'file', '/proc/self/maps')).toContain('libfaketime');
        await stand.under('wall-clock:back', async () =>
          expect(await secondsAhead(stand.node)).toBe(-10),
        );
        expect(await secondsAhead(stand.node)).toBe(0);
        await ask(stand.node, 'write', 'only', 12, true);
        await stand.under('corrupt:truncate', undefined, { intensity: 'low' });
        expect(await ask(stand.node, 'read', 'only')).toBe('xx');
        expect(nemeses.power?.unsupportedReason(stand.cluster)).toContain('DTEST_VOLUMES is off');
      },
    );
  });
}
