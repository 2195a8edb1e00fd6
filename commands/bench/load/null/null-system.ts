import type { Outcome } from '../../../../core/history/event.ts';
import type { LoadClient } from '../../../../core/system/load-client.ts';
import type { NodeStatus, System, LoadClientOptions } from '../../../../core/system/system.ts';
import { createLaunch, createTraits } from '../../../../core/system/defaults.ts';

/**
 * A system that responds immediately from a map in the generator's thread. It measures the
 * generator's overhead, which bounds the results of every other system.
 */
export const nullSystem: System = {
  name: 'null',
  summary: "Responds immediately in the generator's thread. Measures generator overhead.",
  driver: {
    operations: ['read', 'write'],
    connect: () =>
      Promise.resolve({
        invoke: (): Promise<Outcome> =>
          Promise.resolve({
            phase: 'fail',
            reason: 'refused',
            error: 'the null system supports only the load client',
          }),
        [Symbol.asyncDispose]: () => Promise.resolve(),
      }),
    inspect: (node): Promise<NodeStatus> =>
      Promise.resolve({
        id: node.id,
        role: node.id === first ? 'leader' : 'follower',
        leader: first,
        term: 1,
        commitIndex: 0,
        appliedIndex: 0,
        counters: {},
      }),
    createLoadClient: (_, options) => nullClient(options),
    close() {
      values.clear();
      return Promise.resolve();
    },
  },
  settings: [],
  traits: createTraits(),
  launch: createLaunch({ ports: [], image: { kind: 'bundled' }, command: () => [] }),
};

/** The node that is reported as leader. */
const first = 'n1';

/** Shared by all clients, which run in one thread. Cleared after every round. */
const values = new Map<string, string>();

/** Responses to deliver in the next event loop iteration. */
let waiting: (() => void)[] = [];

function respondToAll(): void {
  const callbacks = waiting;
  waiting = [];
  for (const respond of callbacks) respond();
}

function defer(respond: () => void): void {
  // Deliver responses in one batch per iteration, as socket events are.
  if (waiting.length === 0) setImmediate(respondToAll);
  waiting.push(respond);
}

function nullClient({ onEnd }: LoadClientOptions): LoadClient {
  let isClosed = false;
  let wanted: string | null = null;
  const respond = (): void => {
    if (isClosed) return;
    onEnd('ok', wanted === null ? null : (values.get(wanted) ?? null), null, null);
  };
  return {
    read(key) {
      wanted = key;
      defer(respond);
    },
    write(key, value) {
      wanted = null;
      values.set(key, value);
      defer(respond);
    },
    abandon: () => undefined,
    close: () => {
      isClosed = true;
    },
  };
}
