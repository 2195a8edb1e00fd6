import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import { stores } from '../protocols/index.ts';
import {
  type HostProcess,
  clusterConfigs,
  launch,
  waitUntilServing,
} from './testing/host-process.ts';
import { ask, command, rawClient } from './testing/raw-client.ts';

let dataDir: string;
let hosts: HostProcess[] = [];
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'dtest-cluster-'));
});
afterEach(async () => {
  for (const host of hosts) await host[Symbol.asyncDispose]();
  hosts = [];
  rmSync(dataDir, { recursive: true });
});

const program = '../main.ts';

async function start(protocol: string): Promise<void> {
  // Frequent snapshots, so that logs are compacted during the test, and long timeouts for a busy
  // machine.
  const common = { snapshotEntries: '200', requestTimeoutMs: '10000' };
  // If a stall removes the backups from the view, no node can replace the killed primary.
  const hasViews = protocol === 'primary-backup' || protocol === 'chain';
  const settings = hasViews ? { ...common, electionMs: '1000' } : common;
  const configs = await clusterConfigs(3, { dataDir, config: { protocol, settings } });
  hosts = configs.map((config) => launch(config, { program }));
  await Promise.all(hosts.map(waitUntilServing));
}

/** Returns the leader, or any node in a leaderless store. */
async function leaderAmong(candidates: readonly HostProcess[]): Promise<HostProcess> {
  let leader: HostProcess | undefined;
  await eventually('a leader', async () => {
    for (const host of candidates) {
      if (['leader', 'equal'].includes((await host.status()).role)) leader = host;
    }
    return leader !== undefined;
  });
  return leader!;
}

/** Retries until the response is as expected, because an election may be in progress. */
async function confirm(host: HostProcess, bytes: string, expected: string): Promise<void> {
  await eventually(`${host.config.place.id} to answer ${expected}`, async () => {
    const reply = await ask(host.clientPort, bytes, '-').catch(() => '');
    return reply === expected;
  });
}

/** Uses many concurrent clients, because a DHT may wait for its dead node on every key. */
async function expectKept(host: HostProcess, keys: readonly string[]): Promise<void> {
  const shares = [...Map.groupBy(keys, (_, at) => at % 20).values()];
  await Promise.all(
    shares.map(async (share) => {
      const reads = share.map((key) => command('GET', key)).join('');
      const values = '$1\r\nx\r\n'.repeat(share.length);
      expect(await ask(host.clientPort, reads, values)).toBe(values);
    }),
  );
}

/** A balancer's backends share no data, and a ring stores only one copy of each key. */
const sharing = Object.keys(stores).filter((name) => name !== 'balancer' && name !== 'ring');

describe.each(sharing)('three nodes of %s', (protocol) => {
  it('serve clients at every node, and keep acknowledged writes when the leader or all nodes are killed', async () => {
    await start(protocol);
    await leaderAmong(hosts);
    for (const [at, host] of hosts.entries()) {
      await confirm(host, command('SET', 'key', String(at)), '+OK\r\n');
      for (const other of hosts) await confirm(other, command('GET', 'key'), `$1\r\n${at}\r\n`);
    }

    const leader = await leaderAmong(hosts);
    const { role } = await leader.status();
    await confirm(leader, command('SET', 'first', '1'), '+OK\r\n');
    // In a sharded store, other nodes lead some keys, and requests forwarded to a starting node are
    // lost.
    for (let at = 0; at < 10; at++) {
      await confirm(leader, command('SET', `early ${at}`, '1'), '+OK\r\n');
    }
    const writers = await Promise.all(
      Array.from({ length: 4 }, async (_, writer) => {
        const client = await rawClient(leader.clientPort);
        for (let at = 0; at < 200; at++) client.send(command('SET', `${writer}/${at}`, 'x'));
        return client;
      }),
    );
    await writers[0]?.receive('+OK\r\n'.length * 100);
    leader.signal('SIGKILL');
    await leader.ended();
    await Promise.all(writers.map((client) => client.closed()));
    const acked = writers.flatMap((client, writer) => {
      const replies = client.received().split('\r\n');
      return replies.flatMap((reply, at) => (reply === '+OK' ? [`${writer}/${at}`] : []));
    });
    expect(acked.length).toBeGreaterThanOrEqual(100);
    const others = hosts.filter((host) => host !== leader);
    // A DHT searches for its dead node for a minute before it reports ready, but serves requests
    // meanwhile.
    const next = role === 'equal' ? others[0]! : await leaderAmong(others);
    await confirm(next, command('GET', 'first'), '$1\r\n1\r\n');
    await expectKept(next, acked);

    for (const host of others) host.signal('SIGKILL');
    await Promise.all(others.map((host) => host.ended()));
    hosts = hosts.map(({ config }) => launch(config, { program }));
    await Promise.all(hosts.map(waitUntilServing));
    const last = await leaderAmong(hosts);
    await confirm(last, command('GET', 'first'), '$1\r\n1\r\n');
    await expectKept(last, acked);
  });
});
