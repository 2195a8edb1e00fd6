import { healthyLinks } from '../../core/cluster.ts';
import { nodeIds } from '../../core/node-id.ts';
import { linksBetween, findLiveLinks, openStage, split } from './testing/heartbeats.ts';

/**
 * Measures the overhead of the local world. `node worlds/local/links.bench.ts [ROUNDS]` prints the
 * duration of each step on a five-node cluster. Rounds with and without a
 * proxy are interleaved, so that background load affects both equally. Each line shows the median
 * and the range.
 */
const rounds = Number(process.argv[2] ?? 5);
const ids = nodeIds(5);

const samples = new Map<string, number[]>();

function note(what: string, sample: number): void {
  samples.set(what, [...(samples.get(what) ?? []), sample]);
}

async function timed<T>(what: string, action: () => PromiseLike<T>): Promise<T> {
  const startedMs = performance.now();
  const result = await action();
  note(`${what}, ms`, performance.now() - startedMs);
  return result;
}

async function measureCluster(linkFaults: boolean): Promise<void> {
  const kind = linkFaults ? 'proxied' : 'direct';
  await using stage = await openStage();
  const cluster = await timed(`${kind}: start of five`, () => stage.start({ linkFaults }));
  await timed(`${kind}: all links spoken over, from then`, () =>
    findLiveLinks(cluster.nodes, linksBetween(ids, ids)),
  );
  if (linkFaults) {
    const cut = split(['n1', 'n2', 'n3'], ['n4', 'n5']);
    await timed('partition applied and verified', () => cluster.network.apply({ cut }));
    await timed('heal applied and verified', () => cluster.network.apply(healthyLinks));
  }
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('expected five nodes');
  await timed('kill of one', () => node.kill());
  await timed('start of one', () => node.start());
  await timed(`${kind}: dispose of five`, () => cluster[Symbol.asyncDispose]());
}

for (let round = 0; round < rounds; round++) {
  await measureCluster(true);
  await measureCluster(false);
}
for (const [what, all] of samples) {
  const sorted = all.toSorted((a, b) => a - b);
  const [low, middle, high] = [0, sorted.length >> 1, sorted.length - 1].map((at) =>
    (sorted[at] ?? NaN).toFixed(0),
  );
  process.stdout.write(`${what.padEnd(48)} ${middle ?? ''} (${low ?? ''} to ${high ?? ''})\n`);
}
