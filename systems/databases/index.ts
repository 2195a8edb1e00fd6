import type { PlantedBugEntry } from '../../core/protocol/bug.ts';
import type { System } from '../../core/system/system.ts';
import { bugSetting } from '../bug-setting.ts';
import { withLocks } from '../locks/with-locks.ts';
import { createCustomSystem } from '../custom/create-system.ts';
import { cassandra } from './cassandra/index.ts';
import { cassandraLibrary } from './cassandra/session.ts';
import { consul } from './consul/index.ts';
import { galera } from './galera.ts';
import { withRequiredLibrary } from './library.ts';
import { mariadb } from './mariadb.ts';
import { mongodbLibrary } from './mongodb/connection.ts';
import { mongodb } from './mongodb/index.ts';
import { nats } from './nats/index.ts';
import { natsLibrary } from './nats/jetstream.ts';
import { patroni } from './patroni.ts';
import { postgresql } from './postgresql.ts';
import { rabbitmq } from './rabbitmq/index.ts';
import { amqpLibrary } from './rabbitmq/queues.ts';
import { redisSentinel } from './redis-sentinel.ts';
import { redlockBugs } from './redlock-bugs.ts';
import { redlock } from './redlock.ts';
import { valkeyLibrary } from './valkey/connection.ts';
import { valkeyCluster } from './valkey/index.ts';
import { zookeeperBugs } from './zookeeper/bugs.ts';
import { zookeeper } from './zookeeper/index.ts';

const definitions = [
  postgresql,
  patroni,
  mariadb,
  galera,
  redisSentinel,
  redlock,
  zookeeper,
  nats,
  rabbitmq,
  mongodb,
  consul,
  valkeyCluster,
  cassandra,
];

/** Planted client bugs, for testing dtest itself. */
const bugsBySystem: Readonly<Record<string, readonly PlantedBugEntry[]>> = {
  redlock: redlockBugs,
  zookeeper: zookeeperBugs,
};

/** Third-party client libraries that users must install alongside dtest. */
const librariesBySystem: Readonly<Record<string, string>> = {
  nats: natsLibrary,
  rabbitmq: amqpLibrary,
  mongodb: mongodbLibrary,
  'valkey-cluster': valkeyLibrary,
  cassandra: cassandraLibrary,
};

/**
 * Third-party databases, defined with the same `defineSystem` API as custom systems. A run needs
 * its own instance, from `createDatabase`.
 */
export const databases: Readonly<Record<string, System>> = createDatabases();

/** Creates an instance of every database, by name. */
export function createDatabases(): Readonly<Record<string, System>> {
  return Object.fromEntries(definitions.map((each) => [each.name, createSystem(each)]));
}

/**
 * Creates an instance of the database with this name, if there is one. An instance remembers the
 * addresses of its nodes, so concurrent runs that shared one would reach each other's clusters.
 */
export function createDatabase(name: string): System | undefined {
  const definition = definitions.find((each) => each.name === name);
  return definition && createSystem(definition);
}

function createSystem(definition: (typeof definitions)[number]): System {
  // Every run starts with empty data directories, so there are no old keys to check for.
  const defined = createCustomSystem(definition, { directory: '.' }, null);
  const system = {
    ...defined,
    launch: { ...defined.launch, isUserProgram: false, cwd: undefined },
    traits: {
      ...defined.traits,
      mayHoldOldKeys: false,
      needsBaseline: false,
      mayKeepFormerLeader: true,
      // They report timelines and the epochs of their last writes, which only order the leaders.
      hasUniqueTerms: false,
      // An update that matches nothing is not replicated, so no quorum confirms it.
      mayCompareStaleValues: true,
    },
  };
  const library = librariesBySystem[system.name];
  const ready = library === undefined ? system : withRequiredLibrary(system, library);
  return withLocks(withBugs(ready, bugsBySystem[system.name]));
}

function withBugs(system: System, bugs: readonly PlantedBugEntry[] = []): System {
  if (bugs.length === 0) return system;
  return { ...system, bugs, settings: [...system.settings, bugSetting(bugs)] };
}
