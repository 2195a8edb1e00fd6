import { expect, it } from 'vitest';
import { isInstalled } from '../../../core/testing/programs.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { foreignCluster } from '../../testing/local-cluster.ts';
import { databases } from '../index.ts';

const isMissing = !isInstalled('nats-server');

it.skipIf(isMissing)(
  'a missing message is no value, but a missing stream is an error',
  async () => {
    const system = databases.nats!;
    await using cluster = await foreignCluster(system, 2);
    const read = { op: 'read', key: 'unwritten', value: null };
    const [node] = cluster.nodes;
    const withoutStream = await eventually('an answer of JetStream', async () => {
      const outcome = await cluster.once(node!, read);
      return outcome.phase === 'ok' || outcome.error.includes('stream') ? outcome : undefined;
    });
    expect(withoutStream).toMatchObject({ phase: 'fail', error: 'stream not found' });
    await system.driver.setup?.(cluster.nodes);
    const withStream = await eventually('a leader of the stream', async () => {
      const outcome = await cluster.once(node!, read);
      return outcome.phase === 'ok' ? outcome : undefined;
    });
    expect(withStream.value).toBeNull();
  },
);
