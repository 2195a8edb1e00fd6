import { defineSystem } from '../custom/definition.ts';
import { consistency } from './consistency.ts';
import { waitFor } from './procedure.ts';
import { postgresqlClient, schema } from './postgresql-client.ts';
import { type Postgresql, queryOnce, user } from './postgresql-connection.ts';
import { failover } from './postgresql-failover.ts';
import { accessRules, createStartScript, listServerArguments } from './postgresql-server.ts';

export const postgresqlSettings = {
  isolation: {
    choice: ['serializable', 'repeatable-read', 'read-committed'],
    description: 'The isolation level that clients request.',
  },
  consistency,
  target_session_attrs: {
    choice: ['any', 'primary'],
    description:
      'Whether clients connect to any server, so that standbys serve reads, or only to the primary.',
  },
  statements: {
    choice: ['many', 'one'],
    description:
      'Whether a transaction is sent as one statement per step, or as a single function call.',
  },
  cache: {
    choice: ['1', '20'],
    description: 'How many sequence values each session caches.',
  },
} as const;

export const postgresql = defineSystem<Postgresql>({
  name: 'postgresql',
  summary: 'PostgreSQL 15; with more than one node, the others are hot standbys.',
  nodes: 1,
  image: 'postgres:15',
  packages: ['postgresql'],
  port: 5432,
  settings: {
    ...postgresqlSettings,
    synchronous_commit: {
      choice: ['local', 'on', 'remote_apply', 'off'],
      description:
        'What a commit waits for: the local disk (local), also the disk of one standby (on), replay on that standby (remote_apply), or nothing (off).',
    },
    local_sessions: {
      choice: ['none', 'half'],
      description: 'How many sessions set synchronous_commit=local for themselves.',
    },
    fsync: { choice: ['on', 'off'], description: 'Whether a commit waits for the disk.' },
  },
  files: { 'access.conf': accessRules },
  command(node) {
    const { index, peers, dataDir, settings } = node;
    const hosts = peers.map((each) => each.host);
    const ports = peers.map((each) => each.port);
    const origin = `host=${hosts.join()} port=${ports.join()} target_session_attrs=primary connect_timeout=2`;
    const options = listServerArguments(node, {
      fsync: settings.fsync,
      synchronous_commit: settings.synchronous_commit,
      synchronous_standby_names: peers.length === 0 ? '' : 'ANY 1 (*)',
    });
    return ['sh', '-c', createStartScript(user), 'sh', dataDir, String(index), origin, ...options];
  },
  nemeses: [failover],
  leader: async (node) => (await queryOnce(node, 'select pg_is_in_recovery()')) === false,
  async setup([first, ...standbys]) {
    if (first === undefined) return;
    await waitFor('the primary to answer', () => queryOnce(first, schema).then(() => true));
    // With synchronous_commit=off, the table is not on disk yet.
    await queryOnce(first, 'checkpoint');
    for (const each of standbys) {
      await waitFor(`${each.id} to follow`, () =>
        queryOnce(each, 'table objects').then(() => true),
      );
    }
  },
  client: postgresqlClient,
});
