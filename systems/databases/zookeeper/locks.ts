import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Operations } from '../../custom/operations.ts';
import type { ZooKeeper } from './connection.ts';
import { readNode, succeedsUnless } from './registers.ts';
import type { Session } from './session.ts';

/**
 * The lock from the ZooKeeper recipes. Each contender creates an ephemeral sequential znode, and
 * the lowest sequence number holds the lock. The others watch their predecessor. A holder that is
 * silent for a whole lease loses its session and its znode. The sequence number provides the
 * fencing token.
 */
export const locks: Pick<Operations<ZooKeeper>, 'acquire' | 'release' | 'guardedWrite'> = {
  async acquire({ key, leaseMs }, { connection, settings }) {
    const session = await connection.lease(leaseMs);
    const directory = `/lock-${key}`;
    try {
      const path = connection.staleQueueNodes.get(key) ?? (await joinQueue(session, directory));
      connection.staleQueueNodes.delete(key);
      if (
        await waitUntilFirst(session, path, { directory, withinMs: leaseMs / 2, bug: settings.bug })
      ) {
        const token = sequenceNumber(path) + 1;
        connection.held.set(key, { token, path, session });
        return token;
      }
      if (settings.bug === 'zookeeper-lock-old-ephemeral') {
        connection.staleQueueNodes.set(key, path);
        session.close();
      } else await session.end();
      return false;
    } catch (error) {
      session.close();
      throw error;
    }
  },
  async release({ key, token }, { connection }) {
    const own = connection.held.get(key);
    if (own?.token !== token) return false;
    connection.held.delete(key);
    // The lease may have expired, and its session with it.
    const session = await connection.session();
    const isFreed = await succeedsUnless('noNode', session.delete(own.path));
    own.session.close();
    return isFreed;
  },
  async guardedWrite({ key, token }, { connection, settings }) {
    const path = `/guarded-${key}`;
    const session = await connection.session();
    await succeedsUnless('nodeExists', session.create(path, '0'));
    for (;;) {
      const found = await readNode(path, {
        connection,
        settings: { ...settings, reads: 'synced' },
      });
      const { data = '0', version = 0 } = found ?? {};
      if (settings.fencing === 'yes' && token < Number(data)) return false;
      if (await succeedsUnless('badVersion', session.write(path, String(token), version)))
        return true;
    }
  },
};

async function joinQueue(session: Session, directory: string): Promise<string> {
  const path = `${directory}/${randomUUID()}-`;
  const made: string[] = [];
  const make = async (): Promise<void> =>
    void made.push(await session.create(path, '', 'numbered'));
  if (!(await succeedsUnless('noNode', make()))) {
    await succeedsUnless('nodeExists', session.create(directory, ''));
    await make();
  }
  return made[0] ?? '';
}

interface Queue {
  readonly directory: string;
  readonly withinMs: number;
  readonly bug: string | undefined;
}

/** Waits until this znode is first in the queue. Returns false on timeout. */
async function waitUntilFirst(session: Session, path: string, queue: Queue): Promise<boolean> {
  const { directory, withinMs, bug } = queue;
  const deadlineMs = performance.now() + withinMs;
  const orderOf = bug === 'zookeeper-lock-name-order' ? (name: string) => name : sequenceNumber;
  for (;;) {
    const names = (await session.childrenOf(directory)).map((name) => `${directory}/${name}`);
    const own = orderOf(path);
    const before = names.filter((name) => orderOf(name) < own);
    const last = before.reduce((one, other) => (orderOf(one) > orderOf(other) ? one : other), '');
    if (before.length === 0) return true;
    const leftMs = Math.max(0, deadlineMs - performance.now());
    const isOver = await Promise.race([session.change(last), sleep(leftMs, 'late')]);
    if (isOver === 'late') return false;
    if (bug === 'zookeeper-lock-no-second-look') return true;
  }
}

function sequenceNumber(path: string): number {
  return Number(path.slice(path.lastIndexOf('-') + 1));
}
