// cspell:ignore javaagent jamm logback storagedir Dcassandra Dlogback libexec appender
import type { StartingNode } from '../../custom/peer.ts';

/**
 * Finds the jars of a tarball, the public image, a Debian or RPM package, or Homebrew. Cassandra's
 * own script is bypassed, because it opens a fixed JMX port and sizes the heap for a whole machine.
 * Cassandra 5.0 does not start on Java 25, so an installed Java 17 comes before the one on `PATH`.
 */
const script = `
for jdk in /usr/lib/jvm/*-17-*; do
  [ -x "$jdk/bin/java" ] && JAVA_HOME=\${JAVA_HOME:-$jdk}
done
prefix=$(dirname "$(readlink -f "$(command -v cassandra || echo /usr/sbin/cassandra)")")/..
for home in "$prefix" "$prefix/libexec" /opt/cassandra /usr/share/cassandra; do
  home=\${CASSANDRA_HOME:-$home}
  for agent in "$home"/lib/jamm-*.jar "$home"/jamm-*.jar; do
    [ -e "$agent" ] || continue
    exec "\${JAVA_HOME:+$JAVA_HOME/bin/}java" "-javaagent:$agent" -cp "$home/*:$home/lib/*" "$@"
  done
done
echo "expected Cassandra 5 in \${CASSANDRA_HOME:-/opt/cassandra, /usr/share/cassandra or PATH}, but found no jars; install it and set CASSANDRA_HOME" >&2
exit 127`;

/** The packages of the JDK whose internals Cassandra uses. */
const openedPackages = [
  'java.base/java.io',
  'java.base/java.lang',
  'java.base/java.lang.reflect',
  'java.base/java.net',
  'java.base/java.nio',
  'java.base/java.util',
  'java.base/java.util.concurrent',
  'java.base/java.util.concurrent.atomic',
  'java.base/jdk.internal.misc',
  'java.base/jdk.internal.ref',
  'java.base/sun.nio.ch',
  'jdk.management/com.sun.management.internal',
];

export function createCommand({ dataDir }: StartingNode): readonly string[] {
  const javaArguments = [
    '-Xms512m',
    '-Xmx512m',
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    '-XX:-UsePerfData',
    '-XX:+ExitOnOutOfMemoryError',
    ...openedPackages.map((name) => `--add-opens=${name}=ALL-UNNAMED`),
    `-Dcassandra.config=file://${dataDir}/cassandra.yaml`,
    `-Dcassandra.storagedir=${dataDir}`,
    `-Dlogback.configurationFile=${dataDir}/logback.xml`,
    '-Dcassandra-foreground=yes',
    // Every node is a seed with a fixed token, and `setup` waits until all of them are up.
    '-Dcassandra.skip_wait_for_gossip_to_settle=0',
    '-Dcassandra.ring_delay_ms=1000',
    'org.apache.cassandra.service.CassandraDaemon',
  ];
  return ['sh', '-c', script, 'sh', ...javaArguments];
}

/** Without a configuration, Logback prints debug messages too. */
const logging = `<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%-5level [%thread] %date{ISO8601} %msg%n</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>`;

export function createFiles(node: StartingNode): Record<string, string> {
  // JSON is valid YAML.
  return { 'cassandra.yaml': JSON.stringify(buildConfig(node), null, 2), 'logback.xml': logging };
}

function buildConfig({ index, host, ports, nodes, settings }: StartingNode): object {
  const seeds = nodes.map((each) => `${each.host}:${each.ports.storage}`).join();
  const advertisedHost = nodes[index]?.host;
  const tokensPerNode = 2n ** 64n / BigInt(nodes.length);
  return {
    cluster_name: 'dtest',
    partitioner: 'org.apache.cassandra.dht.Murmur3Partitioner',
    endpoint_snitch: 'SimpleSnitch',
    seed_provider: [
      { class_name: 'org.apache.cassandra.locator.SimpleSeedProvider', parameters: [{ seeds }] },
    ],
    num_tokens: 1,
    initial_token: String(BigInt.asIntN(64, 1n + BigInt(index) * tokensPerNode)),
    listen_address: advertisedHost,
    storage_port: ports.storage,
    rpc_address: host,
    broadcast_rpc_address: advertisedHost,
    native_transport_port: ports.cql,
    // The default of 32 MiB would fill the small file systems of disk and power faults.
    commitlog_segment_size: '4MiB',
    commitlog_sync: settings.commitlog_sync,
    ...(settings.commitlog_sync === 'periodic' && { commitlog_sync_period: '10000ms' }),
  };
}
