// Apache Flink: a JobManager that runs src/Job.java, and two TaskManagers. Run `mvn package` first.
import { type StartingNode, defineSystem } from 'dtest';
import { client, jvmOptions, locateStore, store } from '../lists.ts';

const java = [
  'java',
  ...jvmOptions,
  '--add-opens=java.base/java.util=ALL-UNNAMED',
  '-cp',
  'target/job.jar:target/lib/*',
];

/** Flink's start script would compute these sizes, and a TaskManager does not start without them. */
const memoryPools = [
  'framework.heap.size',
  'framework.off-heap.size',
  'task.heap.size',
  'task.off-heap.size',
  'managed.size',
  'network.min',
  'network.max',
  'jvm-metaspace.size',
  'jvm-overhead.min',
  'jvm-overhead.max',
];

function createConfig({ host, port, dataDir, nodes, settings }: StartingNode): object {
  const jobManager = nodes.find(({ role }) => role === 'jobmanager');
  return {
    'jobmanager.rpc.address': jobManager?.host,
    'jobmanager.rpc.port': jobManager?.ports.rpc,
    // By default, Flink listens on all interfaces.
    'jobmanager.bind-host': host,
    'taskmanager.bind-host': host,
    'rest.bind-address': host,
    'rest.address': host,
    'rest.port': port,
    'taskmanager.host': host,
    'taskmanager.rpc.port': port,
    'io.tmp.dirs': dataDir,
    'web.tmpdir': dataDir,
    // The job needs both TaskManagers, so that no fault hits an idle one.
    'taskmanager.numberOfTaskSlots': 1,
    'parallelism.default': 2,
    // Records wait this long between the source and the sink, so a failure always finds some there.
    'execution.buffer-timeout.interval': '500ms',
    // By default, Flink notices a silent TaskManager after 50 s, and retries a registration after 10 s.
    'heartbeat.interval': '500ms',
    'heartbeat.timeout': '10s',
    'cluster.registration.error-delay': '500ms',
    'restart-strategy.type': 'fixed-delay',
    'restart-strategy.fixed-delay.attempts': 1000,
    'restart-strategy.fixed-delay.delay': '300ms',
    ...(settings.checkpoints === 'on' && {
      'execution.checkpointing.interval': '1s',
      // By default, a checkpoint whose acknowledgment is lost holds up the next one for ten minutes.
      'execution.checkpointing.timeout': '3s',
      'execution.checkpointing.tolerable-failed-checkpoints': 1000,
      'execution.checkpointing.dir': `file://${jobManager?.dataDir}/checkpoints`,
    }),
    'taskmanager.cpu.cores': 1,
    ...Object.fromEntries(memoryPools.map((pool) => [`taskmanager.memory.${pool}`, '64m'])),
  };
}

export default defineSystem({
  name: 'flink',
  port: { main: 8081, rpc: 6123 },
  settings: { sink: ['transactional', 'plain'], checkpoints: ['on', 'off'] },
  roles: {
    store,
    // Without a high-availability service, a restarted JobManager would start the job from its beginning.
    jobmanager: {
      nodes: 1,
      clients: false,
      faults: false,
      command: ({ dataDir, settings }) => [
        ...java,
        'org.apache.flink.container.entrypoint.StandaloneApplicationClusterEntryPoint',
        `--configDir=${dataDir}`,
        '--job-classname=Job',
        `${settings.sink}`,
      ],
    },
    taskmanager: {
      nodes: 2,
      clients: false,
      command: ({ dataDir }) => [
        ...java,
        'org.apache.flink.runtime.taskexecutor.TaskManagerRunner',
        `--configDir=${dataDir}`,
      ],
    },
  },
  env: locateStore,
  files: (node) => ({ 'config.yaml': JSON.stringify(createConfig(node)) }),
  startTimeoutMs: 120_000,
  checkerOptions: { delivery: 'exactly-once', settle: '60s' },
  client,
});
