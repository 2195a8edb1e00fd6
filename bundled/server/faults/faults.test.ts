import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { healthyDisk } from '../../../core/cluster/cluster.ts';
import { type HostFaults, noHostFaults } from '../../../core/faults/host-faults.ts';
import { eventLoopSchedule } from '../schedule.ts';
import { openOsDisk } from '../wal/os-disk.ts';
import { withDiskFaults } from './faulty-disk.ts';
import { createSkewedClock } from './skewed-clock.ts';

/** A real file with `1234` appended but not synced. */
async function appended(faults: Partial<HostFaults>, failures = 0) {
  const directory = await mkdtemp(join(tmpdir(), 'dtest-faulty-'));
  const seen: string[] = [];
  const file = await withDiskFaults(await openOsDisk(directory), {
    current: () => ({ ...noHostFaults, ...faults }),
    takeFailure: () => failures-- > 0,
    onHit: () => seen.push('hit'),
    die: () => seen.push('died'),
  }).create('log');
  onTestFinished(() => file.close().then(() => rm(directory, { recursive: true })));
  await file.append(Buffer.from('1234'));
  const onDisk = async () =>
    (await readFile(join(directory, 'log'), 'latin1')).replaceAll('\0', '');
  return { file, seen, onDisk };
}

it('bytes reach the file only on sync, and a slow sync counts as a fault hit', async () => {
  const { file, seen, onDisk } = await appended({ disk: { ...healthyDisk, slowMs: 1 } });
  expect(await onDisk()).toBe('');
  await file.sync();
  expect([await onDisk(), seen]).toEqual(['1234', ['hit']]);
});

it('a torn sync writes part of the data and kills the process', async () => {
  const { file, seen, onDisk } = await appended({ tear: 0.5 });
  await file.sync();
  expect([await onDisk(), seen]).toEqual(['12', ['hit', 'died']]);
});

it('a sync after a failed one succeeds without the lost bytes', async () => {
  const { file, onDisk } = await appended({}, 1);
  await expect(file.sync()).rejects.toThrow('EIO');
  await file.sync();
  expect(await onDisk()).toBe('');
});

it('a read-only disk rejects writes', async () => {
  const { file, onDisk } = await appended({ disk: { ...healthyDisk, readOnly: true } });
  await expect(file.sync()).rejects.toThrow('EROFS');
  expect(await onDisk()).toBe('');
});

it('a clock keeps its accumulated offset when its rate is restored', () => {
  let realMs = 100;
  const clock = createSkewedClock({ nowMs: () => realMs, schedule: eventLoopSchedule });
  const shown = [{ clockRate: 2 }, { clockRate: 0.5, jumpedMs: 1000 }, { jumpedMs: 1000 }].map(
    (skew) => {
      clock.set({ ...noHostFaults, ...skew });
      realMs += 10;
      return clock.nowMs();
    },
  );
  expect(shown).toEqual([120, 1125, 1135]);
});
