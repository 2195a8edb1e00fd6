// Starts the nodes and the companions of a cluster, and waits until its jobs are done.
import type { Node } from '../../core/cluster/cluster.ts';
import type { Service } from '../../core/cluster/service.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { saveLogsOfFailedStart } from '../../worlds/shared/failed-start.ts';
import type { Engine } from '../engine.ts';
import { type JobContext, waitIfJob } from './jobs.ts';
import { type Member, dependsOnNode, startInOrder } from './start-order.ts';
import { type WatchedServices, watchServices } from './watch.ts';

export interface Members {
  readonly nodes: readonly (Member & { readonly node: Node })[];
  readonly companions: readonly Member[];
}

/** If the start fails, it passes on the logs of all members. */
export async function startMembers(
  engine: Engine,
  { nodes, companions }: Members,
  context: Pick<JobContext, 'helperImage' | 'labels'> & { readonly options: WorldOptions },
): Promise<WatchedServices> {
  const { options } = context;
  const watched = await watchServices(engine, companions, [...nodes, ...companions]);
  const { services } = watched;
  const failure = new AbortController();
  const signal = AbortSignal.any([failure.signal, options.signal ?? failure.signal]);
  const jobContext = { ...context, docker: engine.docker, options: { ...options, signal } };
  const waitForJob = async (companion: Member, at: number): Promise<void> => {
    if (dependsOnNode(companion, nodes, companions))
      await waitIfJob(companion, services[at] as Service, jobContext);
  };
  try {
    await startInOrder(nodes, companions, options);
    // The first failure ends all waits, and none is in progress when the caller cleans up.
    await Promise.all(
      companions.map((each, at) =>
        waitForJob(each, at).catch((error: unknown) => failure.abort(error)),
      ),
    );
    signal.throwIfAborted();
    return watched;
  } catch (error) {
    await saveLogsOfFailedStart(
      nodes.map(({ node }) => node),
      options,
      services,
    );
    watched[Symbol.dispose]();
    throw error;
  }
}
