import type { Op, OpName } from '../../core/history/event.ts';
import type { Json, JsonObject } from '../../core/json.ts';

/** The mapping of an operation to a Maelstrom request, and of the response to a result. */
interface OperationMapping {
  /** Builds the fields of the request other than `type`. */
  readonly toBody: (op: Op) => JsonObject;
  /**
   * The response field that holds the result. Undefined if the result is the operation's own value.
   */
  readonly result?: string;
}

const noFields = (): JsonObject => ({});
const transaction: OperationMapping = { toBody: ({ value }) => ({ txn: value }), result: 'txn' };
const counter: Readonly<Record<OpName, OperationMapping>> = {
  add: { toBody: ({ value }) => ({ delta: value }) },
  read: { toBody: noFields, result: 'value' },
};

/** The mapping of each workload's operations. */
const mappings: Readonly<Record<string, Readonly<Record<OpName, OperationMapping>>>> = {
  'lin-kv': {
    read: { toBody: ({ key }) => ({ key }), result: 'value' },
    write: { toBody: ({ key, value }) => ({ key, value }) },
    cas: {
      toBody({ key, value }) {
        const [from = null, to = null] = value as readonly Json[];
        return { key, from, to };
      },
    },
  },
  echo: { echo: { toBody: ({ value }) => ({ echo: value }), result: 'echo' } },
  'unique-ids': { generate: { toBody: noFields, result: 'id' } },
  broadcast: {
    broadcast: { toBody: ({ value }) => ({ message: value }) },
    read: { toBody: noFields, result: 'messages' },
  },
  'g-set': {
    add: { toBody: ({ value }) => ({ element: value }) },
    read: { toBody: noFields, result: 'value' },
  },
  'g-counter': counter,
  'pn-counter': counter,
  'txn-list-append': { txn: transaction },
  'txn-rw-register': { txn: transaction },
  kafka: {
    send: { toBody: ({ key, value }) => ({ key: String(key), msg: value }), result: 'offset' },
    poll: { toBody: ({ value }) => ({ offsets: value }), result: 'msgs' },
    commit_offsets: { toBody: ({ value }) => ({ offsets: value }) },
    list_committed_offsets: { toBody: ({ value }) => ({ keys: value }), result: 'offsets' },
  },
};

/** All operations that any workload uses. */
export const operations: readonly OpName[] = [
  ...new Set(Object.values(mappings).flatMap((each) => Object.keys(each))),
];

/** Returns how an operation maps to a Maelstrom request and response. Throws if it is unknown. */
export function getMapping(workload: string, op: OpName): OperationMapping {
  const mapping = mappings[workload]?.[op];
  if (mapping !== undefined) return mapping;
  throw new Error(`expected an operation of Maelstrom's workloads, got ${op} of ${workload}`);
}
