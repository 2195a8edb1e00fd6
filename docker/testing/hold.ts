import { canCutClients, isImpairable, isPausable } from '../../core/cluster/cluster.ts';
import { docker } from '../index.ts';
import { chatterOptions } from './chatter.ts';

// Starts a cluster, injects every kind of fault, and waits to be killed. This simulates a crashed
// run.
const [runId = '', owner = ''] = process.argv.slice(2);
const { network, nodes } = await docker.start({
  ...chatterOptions(runId, owner),
  linkImpairments: true,
});
await network.apply({ cut: [{ from: 'n1', to: 'n2' }] });
if (isImpairable(network)) {
  await network.impair([{ from: 'n2', to: 'n3', loss: 0.5, duplication: 0, slowMs: 10 }]);
}
if (canCutClients(network)) await network.cutClients(['n4']);
for (const node of nodes.slice(0, 2)) if (isPausable(node)) await node.pause();
await nodes[2]?.kill();
process.stdout.write('up\n');
setInterval(() => undefined, 60_000);
