import type {
  BehaviorInvariant,
  DiskWrite,
  NodeMonitor,
} from '../../../core/protocol/behavior-invariant.ts';
import type { Durable } from '../../../core/protocol/protocol.ts';
import { readSettings } from '../../../core/options/settings.ts';
import type { Entry } from '../raft/log.ts';
import type { RaftRecord } from '../raft/records.ts';
import type { NamedCommand } from '../replica/command.ts';
import type { GroupMessage, GroupsMessage } from '../shards/groups.ts';
import type { Part, PartAction } from '../shards/part.ts';
import { coordinatorSettings } from '../shards/settings.ts';

/** Applies an invariant of one Raft group to each shard separately. */
export function inEachShard(
  invariant: BehaviorInvariant<GroupMessage>,
): BehaviorInvariant<GroupsMessage> {
  return {
    ...invariant,
    watch() {
      const watches: ReturnType<typeof invariant.watch>[] = [];
      return (node) => {
        const { shards: length } = readSettings(coordinatorSettings, node.settings);
        const monitors: readonly NodeMonitor<GroupMessage>[] = Array.from({ length }, (_, shard) =>
          (watches[shard] ??= invariant.watch())(node),
        );
        return {
          received: (from, { shard, message }) =>
            inShard(shard, monitors[shard]?.received?.(from, message)),
          sent: (to, { shard, message }) => inShard(shard, monitors[shard]?.sent?.(to, message)),
          stored: (write) =>
            findInShards(write, (shard, own) => inShard(shard, monitors[shard]?.stored?.(own))),
        };
      };
    },
  };
}

function inShard(shard: number, violation: string | null = null): string | null {
  return violation === null ? null : `shard ${shard}: ${violation}`;
}

/** Splits a node's write by shard, and returns the first violation that `check` finds. */
function findInShards(
  { snapshot = [], records }: DiskWrite,
  check: (shard: number, write: DiskWrite) => string | null,
): string | null {
  let violation: string | null = null;
  for (const [shard, own] of (snapshot as readonly Durable[]).entries()) {
    violation ??= check(shard, { ...own, replacesAll: true });
  }
  for (const [shard, record] of records as readonly (readonly [number, unknown])[]) {
    violation ??= check(shard, { records: [record], replacesAll: false });
  }
  return violation;
}

/** The steps of a transaction that have reached a log. */
interface Progress {
  /** The shards with a prepare entry. */
  readonly prepared: Set<number>;
  /** The shards that it writes, apart from the one that decides. */
  readonly others: number[];
  isCommitRequested: boolean;
}

export const commitOrder: BehaviorInvariant<GroupsMessage> = {
  name: 'two phases in order',
  summary:
    'A commit enters a log only after every shard that the transaction writes has logged its prepare, and shards are told to commit only after that (Gray and Lamport 2004, §3).',
  watch() {
    const transactions = new Map<string, Progress>();
    const checkEntries = (shard: number, entries: readonly Entry[]): string | null => {
      let violation: string | null = null;
      for (const { command } of entries) {
        const { part } = ((command as NamedCommand | null)?.request ?? {}) as Partial<Part>;
        if (part !== undefined) violation ??= checkPart(transactions, shard, part);
      }
      return violation;
    };
    return () => ({
      // A node may stop after a sync but before it is reported, so appends count too.
      received: (_, { shard, message }) =>
        message.kind === 'agree' && message.message.kind === 'append'
          ? checkEntries(shard, message.message.entries)
          : null,
      stored: (write) =>
        findInShards(write, (shard, { records }) => {
          const entries = (records as readonly RaftRecord[]).flatMap((record) =>
            record.kind === 'entries' ? record.entries : [],
          );
          return checkEntries(shard, entries);
        }),
    });
  },
};

function checkPart(
  transactions: Map<string, Progress>,
  shard: number,
  part: PartAction,
): string | null {
  if (part.kind === 'alone') return null;
  if (part.kind === 'end') {
    const [id] =
      part.told.find(
        ([each, outcome]) =>
          outcome === 'commit' && transactions.get(each)?.isCommitRequested !== true,
      ) ?? [];
    return id === undefined
      ? null
      : `shard ${shard} was told to commit ${id}, whose commit is in no log`;
  }
  const progress = transactions.get(part.id) ?? {
    prepared: new Set(),
    others: [],
    isCommitRequested: false,
  };
  transactions.set(part.id, progress);
  if (part.kind === 'prepare') {
    if (!progress.prepared.has(shard)) progress.others.push(...part.others);
    progress.prepared.add(shard);
    return null;
  }
  progress.isCommitRequested = true;
  const missing = [shard, ...progress.others].find((each) => !progress.prepared.has(each));
  if (missing === undefined) return null;
  return `shard ${shard} logged the commit of ${part.id} before shard ${missing} had logged its prepare`;
}
