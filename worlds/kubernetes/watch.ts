import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../core/message-of.ts';
import type { Kubectl } from './kubectl.ts';
import type { Lifecycle } from './lifecycle.ts';
import type { KubernetesObject } from './objects.ts';

/** Receives every version of every object. A deleted object arrives one last time. */
export type WatchListener<Resource> = (object: Resource, isDeleted: boolean) => void;

export interface WatchOptions {
  readonly kubectl: Pick<Kubectl, 'run' | 'namespace'>;
  readonly lifecycle: Pick<Lifecycle, 'spawn' | 'fail' | 'signal'>;
  /** The cluster fails if the watch cannot be resumed for this long. Default: 15 s. */
  readonly maxOutageMs?: number;
}

/**
 * The server ends each request after this time. That reveals a dead connection, and ends kubectl
 * if dtest has been killed.
 */
const requestSeconds = 20;
const responseTimeoutMs = 10_000;
const retryDelayMs = 500;

/**
 * Lists the namespace's pods or events, and then follows their changes in the background. An
 * interrupted watch resumes where it stopped, or else from a new list.
 */
export async function watchResources<Resource extends KubernetesObject>(
  resource: 'pods' | 'events',
  { kubectl, lifecycle, maxOutageMs = 15_000 }: WatchOptions,
  listener: WatchListener<Resource>,
): Promise<void> {
  const path = `/api/v1/namespaces/${kubectl.namespace}/${resource}`;
  const known = new Map<string | undefined, Resource>();
  let version = '';
  const deliver: WatchListener<Resource> = (object, isDeleted) => {
    if (isDeleted) known.delete(object.metadata.uid);
    else known.set(object.metadata.uid, object);
    listener(object, isDeleted);
  };

  const list = async (): Promise<void> => {
    const options = { timeoutMs: responseTimeoutMs, signal: lifecycle.signal };
    const { metadata, items } = JSON.parse(await kubectl.run(['get', '--raw', path], options)) as {
      readonly metadata: { readonly resourceVersion: string };
      readonly items: readonly Resource[];
    };
    const present = new Set(items.map((item) => item.metadata.uid));
    for (const [uid, object] of known) if (!present.has(uid)) deliver(object, true);
    for (const item of items) deliver(item, false);
    version = metadata.resourceVersion;
  };

  /** Resolves with the reason if the request ended in any other way than by its timeout. */
  const follow = async (): Promise<string | null> => {
    const query = `watch=1&resourceVersion=${version}&timeoutSeconds=${requestSeconds}`;
    const child = lifecycle.spawn(['get', '--raw', `${path}?${query}`]);
    const startMs = performance.now();
    let problem: string | undefined;
    const timer = setTimeout(
      () => {
        problem = 'the API server stopped responding';
        child.stop();
      },
      requestSeconds * 1000 + responseTimeoutMs,
    );
    try {
      for await (const line of createInterface(child.stdout)) {
        const { type, object } = JSON.parse(line) as { type: string; object: Resource };
        if (type === 'ERROR') return String(object.message);
        version = object.metadata.resourceVersion ?? version;
        deliver(object, type === 'DELETED');
      }
      const errors = await child.ended;
      const isEarly = performance.now() - startMs < requestSeconds * 1000;
      return problem ?? (isEarly ? errors || 'the watch ended early' : null);
    } finally {
      clearTimeout(timer);
      child.stop();
    }
  };

  const keepFollowing = async (): Promise<void> => {
    let outageStartMs: number | undefined;
    for (;;) {
      const startMs = performance.now();
      let problem = await follow().catch(messageOf);
      if (problem === null || performance.now() - startMs > responseTimeoutMs) {
        outageStartMs = undefined;
      }
      while (problem !== null) {
        outageStartMs ??= performance.now();
        if (performance.now() - outageStartMs >= maxOutageMs) {
          throw new Error(`the watch of ${resource} ended and could not be resumed: ${problem}`);
        }
        await sleep(retryDelayMs, undefined, { signal: lifecycle.signal });
        problem = await list().then(() => null, messageOf);
      }
    }
  };

  await list();
  keepFollowing().catch(lifecycle.fail);
}
