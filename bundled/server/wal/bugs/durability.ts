import { splitArguments } from '../../../../core/protocol/bug.ts';
import type { Disk, DiskFile } from '../disk.ts';
import { parseLogFileName, segmentName } from '../files.ts';
import type { Wal } from '../wal.ts';
import { type OpenWal, type WalBug, wrapDisk } from './wal-bug.ts';

/** Bugs that report data as durable when it is not. */
export const durabilityBugs: readonly WalBug[] = [
  {
    name: 'wal-ack-before-fsync',
    summary: 'Writes are reported as durable before they are written and synced.',
    source: 'tikv/tikv#994; jepsen.io, nats 2.12.1',
    anomaly: 'an acknowledged write is lost',
    reproArgs: splitArguments(
      'register -n 3 --rate 200 --time 10s --nemesis disk:slow,power --nemesis-interval 1s',
    ),
    plant: acknowledgeBeforeSync,
  },
  {
    name: 'wal-no-dir-fsync',
    summary: 'The directory is not synced after a segment is created.',
    source: 'etcd-io/etcd#6368, baidu/braft#254, cockroachdb/cockroach#117383',
    anomaly: 'a whole segment is gone',
    reproArgs: splitArguments(
      'register -n 3 --rate 200 --time 10s --nemesis power --nemesis-interval 1s',
    ),
    plant: wrapDisk(skipDirectorySync),
  },
  {
    name: 'wal-fsync-retry',
    summary: 'A failed fsync is retried, and the retry succeeds although the data is lost.',
    source:
      "cockroachdb/cockroach#37102; Rebello et al., Can Applications Recover from fsync Failures? (ATC '20)",
    anomaly: 'an acknowledged write is lost',
    reproArgs: splitArguments(
      'register -n 3 --rate 200 --time 10s --nemesis disk:sync-error,kill --nemesis-interval 500ms',
    ),
    plant: wrapDisk(retryFailedSync),
  },
  {
    name: 'wal-snapshot-not-atomic',
    summary: 'The log is deleted before the snapshot that replaces it is durable.',
    source: 'RedisLabs/redisraft#43, RedisLabs/redisraft#548',
    anomaly: 'an acknowledged write is lost',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --set snapshotEntries=2 --nemesis power,disk:slow --nemesis-interval 500ms',
    ),
    plant: wrapDisk(deleteBeforeSnapshot),
  },
];

function acknowledgeBeforeSync(open: OpenWal): OpenWal {
  return async (options) => {
    const { wal, ...recovered } = await open({ ...options, onDurable: () => undefined });
    let persists = 0;
    const acknowledged: Wal = {
      ...wal,
      persist(records) {
        wal.persist(records);
        options.onDurable(++persists);
      },
      compact(snapshot, records) {
        wal.compact(snapshot, records);
        options.onDurable(++persists);
      },
    };
    return { ...recovered, wal: acknowledged };
  };
}

/** The first segment's name is still synced. Otherwise there would rarely be any log to recover. */
function skipDirectorySync(disk: Disk): Disk {
  let isMissed = false;
  return {
    ...disk,
    create(name) {
      isMissed = name !== segmentName(1);
      return disk.create(name);
    },
    syncDirectory: () => (isMissed ? Promise.resolve() : disk.syncDirectory()),
  };
}

function retryFailedSync(disk: Disk): Disk {
  const wrap = (file: DiskFile): DiskFile => ({
    append: (bytes) => file.append(bytes),
    truncate: (lengthBytes) => file.truncate(lengthBytes),
    sync: () => file.sync().catch(() => file.sync()),
    close: () => file.close(),
  });
  return {
    ...disk,
    create: async (name) => wrap(await disk.create(name)),
    open: async (name) => wrap(await disk.open(name)),
  };
}

function deleteBeforeSnapshot(disk: Disk): Disk {
  const gone = new Set<string>();
  const cut = async (): Promise<void> => {
    for (const name of await disk.list()) {
      const file = parseLogFileName(name);
      if (file === null || file.kind === 'temporary') continue;
      gone.add(name);
      await disk.remove(name);
    }
    await disk.syncDirectory();
  };
  return {
    ...disk,
    async create(name) {
      if (parseLogFileName(name)?.kind === 'temporary') await cut();
      return disk.create(name);
    },
    remove: (name) => (gone.delete(name) ? Promise.resolve() : disk.remove(name)),
  };
}
