import { setTimeout as sleep } from 'node:timers/promises';
import { type Member, defineProcedure, waitFor } from './procedure.ts';
import { queryOnce } from './postgresql-connection.ts';
import { demoted } from './postgresql-server.ts';

/**
 * Artificial replication lag. On one machine a standby never falls behind as it does over a real
 * network.
 */
const lagMs = 500;

export const failover = defineProcedure({
  name: 'failover',
  summary:
    'lets the standbys lag by half a second, kills the primary, and promotes the most up-to-date standby',
  needsLeader: true,
  async inject({ target, others }) {
    await waitUntilStreaming(others);
    const origins = await Promise.all(
      others.map((each) => queryOnce(each, 'show primary_conninfo')),
    );
    try {
      await Promise.all(others.map((each) => follow(each, '')));
      await sleep(lagMs);
      await queryOnce(target, `alter system set cluster_name = '${demoted}'`);
      await target.node.kill();
      await queryOnce(await findMostAdvanced(others), 'select pg_promote()');
    } finally {
      // Each connection string lists all other nodes, and selects the primary among them.
      await Promise.all(others.map((each, at) => follow(each, String(origins[at]))));
    }
  },
  async heal({ target }) {
    await target.node.start();
    await waitFor(
      `${target.id} to answer`,
      async () => (await queryOnce(target, 'select 1')) === 1,
    );
  },
});

async function waitUntilStreaming(standbys: readonly Member[]): Promise<void> {
  const status = 'select status from pg_stat_wal_receiver';
  for (const each of standbys) {
    await waitFor(
      `${each.id} to follow`,
      async () => (await queryOnce(each, status)) === 'streaming',
    );
  }
}

async function follow(standby: Member, origin: string): Promise<void> {
  await queryOnce(standby, `alter system set primary_conninfo = $$${origin}$$`);
  await queryOnce(standby, 'select pg_reload_conf()');
}

async function findMostAdvanced(standbys: readonly Member[]): Promise<Member> {
  const received = "select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'";
  const bytes = (await Promise.all(standbys.map((each) => queryOnce(each, received)))).map(Number);
  return standbys[bytes.indexOf(Math.max(...bytes))] as Member;
}
