import type { NodeId } from '../../../core/cluster/node-id.ts';
import { localWorld } from '../world.ts';
import { heartbeats } from './heartbeats.ts';
import { isPausable } from '../../../core/cluster/cluster.ts';

/**
 * A dtest process for tests to kill: `doomed-owner.ts STATE_DIR WORK_DIR [keep|dispose]`. It starts
 * a cluster and prints its addresses. Without a mode it pauses one node, and with `dispose` it
 * exits like a kept run.
 */
const [stateDir = '', workDir = '', mode] = process.argv.slice(2);
const nodes: readonly NodeId[] = ['n1', 'n2', 'n3'];
const cluster = await localWorld(stateDir).start({
  runId: 'doomed',
  owner: String(process.pid),
  keep: mode !== undefined,
  nodes,
  system: heartbeats,
  settings: { grandchild: 'yes' },
  linkFaults: true,
  workDir,
});
const [paused] = cluster.nodes;
if (mode === undefined && paused !== undefined && isPausable(paused)) await paused.pause();
if (mode === 'dispose') await cluster[Symbol.asyncDispose]();
process.stdout.write(`${JSON.stringify(cluster.nodes.map(({ addresses }) => addresses))}\n`);
if (mode !== 'dispose') setInterval(() => undefined, 1000);
