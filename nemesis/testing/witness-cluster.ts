import { assertFaultsWork } from '../../core/faults/preflight.ts';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ownerMark } from '../../worlds/shared/owner.ts';
import { realClock } from '../../worlds/shared/real-clock.ts';
import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Fault, FaultContext } from '../../core/faults/nemesis.ts';
import { rngOf } from '../../core/math/rng.ts';
import { eventually } from '../../core/testing/eventually.ts';
import type { World, WorldOptions } from '../../core/cluster/world.ts';
import { nemeses } from '../index.ts';
import { ask, witness } from './witness.ts';

/** A cluster of witness programs (default: one node) into which the real nemeses inject faults. */
export interface WitnessCluster extends AsyncDisposable {
  readonly cluster: Cluster;
  readonly node: Node;
  /**
   * Keeps a fault active while `look` runs, and resolves with its evidence once the witnesses have
   * recovered.
   */
  under(
    shape: string,
    look?: (fault: Fault) => Promise<unknown>,
    more?: Partial<FaultContext>,
  ): Promise<JsonObject>;
}

/** Starts a cluster of the test program that reports the faults that it experiences. */
export async function startWitnessCluster(
  world: World,
  options: Partial<WorldOptions>,
): Promise<WitnessCluster> {
  // The space tests the escaping of mount paths.
  const workDir = await mkdtemp(join(tmpdir(), 'dtest witness-'));
  const runId = basename(workDir).slice('dtest '.length);
  const cluster = await world.start({
    runId,
    owner: ownerMark(),
    keep: false,
    workDir,
    linkFaults: false,
    nodes: ['n1'],
    system: witness,
    settings: {},
    ...options,
  });
  const node = cluster.nodes[0]!;
  const waitUntilReady = async (): Promise<boolean> => {
    for (const each of cluster.nodes) {
      await eventually(
        'the witness to answer',
        async () => (await ask(each, 'epoch')) !== 'no answer',
      );
    }
    return true;
  };
  await waitUntilReady();
  return {
    cluster,
    node,
    async under(shape, look, more) {
      const [kind = '', variant = ''] = shape.split(':');
      const nemesis = nemeses[kind]!;
      const fault = nemesis.choose(variant, {
        nodes: cluster.nodes.map(({ id }) => id),
        leader: undefined,
        afflicted: new Set(),
        maxAfflicted: 1,
        rng: rngOf(1),
        isReal: true,
        intensity: 'high',
        ...more,
      })!;
      await assertFaultsWork([{ kind: nemesis.name, variant }], [nemesis], cluster);
      const ended = new AbortController();
      const over = Promise.withResolvers<undefined>();
      let going: Promise<unknown> | undefined;
      try {
        const seen = await nemesis.inject(fault, cluster);
        going = nemesis.sustain?.(fault, cluster, {
          clock: realClock,
          signal: ended.signal,
          over: over.promise,
          waitUntilReady,
        });
        await look?.(fault);
        return seen;
      } finally {
        ended.abort();
        over.resolve(undefined);
        await going;
        await nemesis.heal(fault, cluster);
        await waitUntilReady();
      }
    },
    async [Symbol.asyncDispose]() {
      await cluster[Symbol.asyncDispose]();
      await rm(workDir, { recursive: true });
    },
  };
}
