import { splitArguments } from '../../../../core/protocol/bug.ts';
import { crc32c } from '../crc32c.ts';
import type { Disk } from '../disk.ts';
import { recordHeaderBytes } from '../record.ts';
import { type OpenWal, type WalBug, wrapDisk } from './wal-bug.ts';

/** Bugs in recovery from a crash or disk corruption. */
export const recoveryBugs: readonly WalBug[] = [
  {
    name: 'wal-torn-tail',
    summary: 'Records are not validated, so a torn record is replayed.',
    source: 'etcd-io/etcd#6378, circlefin/malachite#1434',
    anomaly: 'a replica applies garbage, or misses an entry',
    reproArgs: splitArguments(
      'register -n 3 --rate 200 --time 10s --nemesis power:after-sending,power:one,partition:isolate-leader --nemesis-interval 500ms',
    ),
    plant: wrapDisk(skipValidation),
  },
  {
    name: 'wal-cut-at-corruption',
    summary:
      'A corrupt record is treated as torn: the log is truncated there, and the node keeps voting.',
    source: "Protocol-Aware Recovery (Alagappan et al., FAST '18); jepsen.io, nats 2.12.1",
    anomaly: 'acknowledged writes are lost',
    whyHidden: 'It is externally visible, but rarely: on Paxos, first at seed 127.',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --nemesis corrupt,partition:isolate-one,kill --nemesis-interval 500ms',
    ),
    // Hides everything after the invalid record from the scan that distinguishes corruption from a
    // torn write.
    plant: wrapDisk((disk) => ({
      ...disk,
      read: (name, fromOffset = 0) => (fromOffset > 0 ? noChunks() : disk.read(name)),
    })),
  },
  {
    name: 'wal-blank-rejoin',
    summary: 'A node restarts with an empty disk under its old identity, and votes.',
    source: 'palantir/atlasdb#1504',
    anomaly: 'an acknowledged write is lost',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --nemesis kill,partition:isolate-one --nemesis-interval 1s',
    ),
    plant: onBlankDisk,
  },
];

function onBlankDisk(open: OpenWal): OpenWal {
  return async (options) => {
    const { disk } = options;
    for (const name of await disk.list()) await disk.remove(name);
    await disk.syncDirectory();
    return open(options);
  };
}

/** Makes every record pass its checksum, and pads a torn last record with zeros. */
function skipValidation(disk: Disk): Disk {
  const missing = new Map<string, number>();
  return {
    ...disk,
    async *read(name, fromOffset) {
      const parts: Uint8Array[] = [];
      for await (const chunk of disk.read(name, fromOffset)) parts.push(chunk);
      const { bytes, missingBytes } = repairRecords(Buffer.concat(parts));
      missing.set(name, missingBytes);
      if (bytes.length > 0) yield bytes;
    },
    async open(name) {
      const file = await disk.open(name);
      await file.append(new Uint8Array(missing.get(name) ?? 0));
      missing.delete(name);
      return file;
    },
  };
}

const maxMissingBytes = 1 << 16;

function repairRecords(bytes: Buffer): { readonly bytes: Buffer; readonly missingBytes: number } {
  let at = 0;
  while (at + recordHeaderBytes <= bytes.length && bytes.readUInt32LE(at) > 0) {
    const end = at + recordHeaderBytes + bytes.readUInt32LE(at);
    const missingBytes = end - bytes.length;
    if (missingBytes > maxMissingBytes) break;
    if (missingBytes > 0) {
      return { ...repairRecords(Buffer.concat([bytes, Buffer.alloc(missingBytes)])), missingBytes };
    }
    const checksum = crc32c(bytes.subarray(at + 8, end), crc32c(bytes.subarray(at, at + 4)));
    bytes.writeUInt32LE(checksum, at + 4);
    at = end;
  }
  return { bytes, missingBytes: 0 };
}

async function* noChunks(): AsyncIterable<Uint8Array> {
  // Yields nothing.
}
