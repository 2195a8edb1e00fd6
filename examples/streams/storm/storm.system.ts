// Apache Storm: ZooKeeper, Nimbus, and two supervisors with one worker each. Run `mvn package` first,
// and start dtest through ./isolate.
import { execFile } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { promisify } from 'node:util';
import { type StartingNode, defineSystem } from 'dtest';
import { client, jvmOptions, locateStore, store } from '../lists.ts';

const libraries = `${import.meta.dirname}/target/lib/*`;
const jar = `${import.meta.dirname}/target/job.jar`;

// cspell:ignore Dorg metricstore
/** A worker redirects its standard error to its logger, so the logger must keep the original stream. */
const workerOptions = [...jvmOptions, '-Dorg.slf4j.simpleLogger.cacheOutputStream=true'];

/** Storm listens on all interfaces, and Nimbus runs the code of anyone who can reach it. */
function assertIsolated(): void {
  const open = Object.entries(networkInterfaces())
    .filter(([, addresses = []]) => addresses.some(({ internal }) => !internal))
    .map(([name]) => name);
  if (open.length === 0) return;
  throw new Error(
    `expected only a loopback interface, because Storm listens on all of them, got ${open.join(', ')}; start dtest through ./isolate`,
  );
}

function startDaemon({ dataDir }: StartingNode, mainClass: string): string[] {
  assertIsolated();
  return [
    'java',
    ...jvmOptions,
    `-Dstorm.home=${dataDir}`,
    '-cp',
    `${dataDir}:${libraries}`,
    mainClass,
  ];
}

function createConfig({ host, port, ports, roles }: StartingNode): object {
  const park = 'org.apache.storm.policy.WaitStrategyPark';
  return {
    'storm.local.hostname': host,
    'storm.zookeeper.servers': [roles.zookeeper?.host],
    'storm.zookeeper.port': roles.zookeeper?.port,
    'nimbus.seeds': [roles.nimbus?.host],
    'nimbus.thrift.port': roles.nimbus?.port,
    'supervisor.thrift.port': port,
    'supervisor.slots.ports': [ports.worker],
    'storm.metricstore.class': 'org.apache.storm.metricstore.NoOpMetricStore',
    // These make Storm restart a dead worker within seconds.
    'nimbus.monitor.freq.secs': 1,
    'supervisor.monitor.frequency.secs': 1,
    'supervisor.worker.timeout.secs': 5,
    'supervisor.worker.shutdown.sleep.secs': 1,
    'worker.childopts': workerOptions.join(' '),
    'topology.worker.logwriter.childopts': jvmOptions.join(' '),
    // By default, an idle worker polls a thousand times a second.
    'topology.spout.wait.strategy': park,
    'topology.spout.wait.park.microsec': 20_000,
    'topology.bolt.wait.strategy': park,
    'topology.bolt.wait.park.microsec': 20_000,
  };
}

export default defineSystem({
  name: 'storm',
  port: { main: 6627, worker: 6700 },
  settings: { acking: ['on', 'off'] },
  roles: {
    store,
    zookeeper: {
      nodes: 1,
      clients: false,
      faults: false,
      command: (node) => [
        ...startDaemon(
          node,
          'org.apache.storm.shade.org.apache.zookeeper.server.ZooKeeperServerMain',
        ),
        `${node.dataDir}/zoo.cfg`,
      ],
    },
    nimbus: {
      nodes: 1,
      kind: 'server',
      dependsOn: ['zookeeper'],
      clients: false,
      faults: false,
      command: (node) => startDaemon(node, 'org.apache.storm.daemon.nimbus.Nimbus'),
    },
    supervisor: {
      nodes: 2,
      clients: false,
      command: (node) => startDaemon(node, 'org.apache.storm.daemon.supervisor.Supervisor'),
    },
  },
  env: (node) => ({
    ...locateStore(node),
    STORM_CONF_DIR: node.dataDir,
    STORM_EXT_CLASSPATH: libraries,
  }),
  files: (node) => ({
    'zoo.cfg': [
      `dataDir=${node.dataDir}/zookeeper`,
      `clientPortAddress=${node.host}`,
      `clientPort=${node.port}`,
      'admin.enableServer=false',
    ].join('\n'),
    // A worker reads this file for Log4j, although it logs through slf4j-simple.
    'log4j2/worker.xml': '<Configuration/>',
    'storm.yaml': JSON.stringify(createConfig(node)),
  }),
  async setup(nodes, { settings }) {
    const nimbus = nodes.find(({ role }) => role === 'nimbus');
    await promisify(execFile)('java', [
      ...jvmOptions,
      `-Dstorm.jar=${jar}`,
      `-Dstorm.options=nimbus.thrift.port=${nimbus?.port}`,
      '-cp',
      `${jar}:${libraries}`,
      'Job',
      `${settings.acking}`,
    ]);
  },
  startTimeoutMs: 120_000,
  checkerOptions: { delivery: 'at-least-once', settle: '60s' },
  client,
});
