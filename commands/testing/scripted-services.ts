// Services in memory for the workloads whose operations no bundled system has.
import type { EntryStep } from '../../core/history/entries.ts';
import type { Op } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Script } from '../../runner/testing/scripted-cluster.ts';

/** The result of each operation of a service with one state, or `undefined` if its condition is false. */
type Handlers = Readonly<Record<string, (op: Op) => Json | undefined>>;

type ScriptFactory = (isBroken: boolean) => Script;

/** When a broken service goes wrong. By then, it has acknowledged updates that it can lose. */
const bugAtMs = 2000;

/** All nodes share one state, until the broken service's n3 continues with a state of its own. */
function replicate(create: () => Handlers, createBroken = create): ScriptFactory {
  return (isBroken) => {
    const shared = create();
    const own = createBroken();
    return {
      operations: Object.keys(shared),
      // A baseline would leave its writes in the one set or counter of Maelstrom's workloads.
      system: { traits: { defaultNodes: 3, needsBaseline: false } },
      respond(node, op, { nowMs }) {
        const handlers = isBroken && node === 'n3' && nowMs > bugAtMs ? own : shared;
        const value = handlers[op.op]!(op);
        if (value === undefined)
          return { phase: 'fail', reason: 'mismatch', error: 'another value' };
        return { phase: 'ok', value };
      },
    };
  };
}

/** Creates the handler of an update, whose result is its argument. */
function update(apply: (op: Op) => unknown): (op: Op) => Json {
  return (op) => {
    apply(op);
    return op.value;
  };
}

function createQueues(): Handlers {
  const queues = new Map<unknown, Json[]>();
  return {
    enqueue: update(({ key, value }) => queues.getOrInsert(key, []).push(value)),
    dequeue: ({ key }) => queues.get(key)?.shift() ?? null,
  };
}

function createForgetfulQueues(): Handlers {
  return { enqueue: ({ value }) => value, dequeue: () => null };
}

function createRegisters(): Handlers {
  const values = new Map<unknown, Json>();
  return {
    read: ({ key }) => values.get(key) ?? null,
    write: update(({ key, value }) => values.set(key, value)),
    cas({ key, value }) {
      const [expected, next] = value as [Json, Json];
      if (values.get(key) !== expected) return undefined;
      values.set(key, next);
      return value;
    },
  };
}

function createSet(): Handlers {
  const elements: Json[] = [];
  const add = update(({ value }) => elements.push(value));
  return { add, broadcast: add, read: () => [...elements] };
}

function createCounter(): Handlers {
  let sum = 0;
  return { add: update(({ value }) => (sum += value as number)), read: () => sum };
}

function createLogs(): Handlers {
  const logs = new Map<unknown, Json[]>();
  const committed: Record<string, Json> = {};
  return {
    send: ({ key, value }) => logs.getOrInsert(key, []).push(value) - 1,
    poll: ({ value }) =>
      Object.fromEntries(
        Object.entries(value as Record<string, number>).map(([log, from]) => [
          log,
          [...(logs.get(log) ?? []).entries()].slice(from),
        ]),
      ),
    commit_offsets: update(({ value }) => {
      for (const [log, offset] of Object.entries(value as Record<string, number>)) {
        committed[log] = Math.max(offset, Number(committed[log] ?? 0));
      }
    }),
    list_committed_offsets: () => ({ ...committed }),
  };
}

function createOrderedStore(): Handlers {
  const values = new Map<string, Json>();
  return {
    write: update(({ key, value }) => values.set(String(key), value)),
    scan({ value }) {
      const { from, to } = value as Record<'from' | 'to', string>;
      const keys = [...values.keys()].filter((key) => from <= key && key < to).sort();
      return keys.map((key) => [key, values.get(key) ?? null]);
    },
    'txn-with-deletes': (op) =>
      (op.value as readonly EntryStep[]).map(([action, key, value]) => {
        if (action === 'w') values.set(key, value);
        if (action === 'd') values.delete(key);
        return [action, key, action === 'r' ? (values.get(key) ?? null) : value];
      }),
  };
}

/** n1 leads in term 1. In the broken service, n3 later claims that term too. */
function createElection(isBroken: boolean): Script {
  return {
    respond: () => ({ phase: 'ok', value: null }),
    inspect(id, { nowMs }) {
      const isLeader = id === 'n1' || (isBroken && id === 'n3' && nowMs > bugAtMs);
      return isLeader
        ? { id, role: 'leader', term: 1, leader: id }
        : { id, role: 'other', term: 1 };
    },
  };
}

/** The correct or the broken service of each such workload. */
export const scriptedServices: Readonly<Record<string, ScriptFactory>> = {
  queue: replicate(createQueues, createForgetfulQueues),
  echo: replicate(
    () => ({ echo: ({ value }) => value }),
    () => ({ echo: () => 'something else' }),
  ),
  broadcast: replicate(createSet),
  'g-set': replicate(createSet),
  'g-counter': replicate(createCounter),
  'pn-counter': replicate(createCounter),
  kafka: replicate(createLogs),
  'lin-kv': replicate(createRegisters),
  'kv-scan': replicate(createOrderedStore),
  'kv-txn': replicate(createOrderedStore),
  leader: createElection,
};
