import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { sameData } from '../../core/collections/same-data.ts';

/**
 * The state of etcd, following the model of its robustness tests (Apache 2.0, © The etcd Authors).
 * Requests and responses use the JSON of those tests.
 */
export interface EtcdState {
  readonly revision: number;
  /** The compaction revision. Older revisions are unavailable. */
  readonly compacted: number;
  readonly keys: Readonly<Record<string, EtcdValue>>;
  readonly leases: readonly string[];
  /** The store at the previous revision; null at the first. Absent if earlier revisions are not kept. */
  readonly past?: EtcdState | null;
}

interface EtcdValue {
  /** `{"Value": "1"}`, or `{"Hash": 7}` for a long one. */
  readonly value: JsonObject;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: string;
}

export const emptyStore: EtcdState = {
  revision: 1,
  compacted: -1,
  keys: {},
  leases: [],
  past: null,
};

/** The next state and the expected response, limited to the fields that the tests compare. */
export interface EtcdStep {
  readonly state: EtcdState;
  readonly response: JsonObject;
}

/** The revision in responses that carry no ordering information. */
export const noRevision = -1;

/** Applies a request to the etcd model, and returns the next state and the expected response. */
export function applyEtcdRequest(state: EtcdState, request: JsonObject): EtcdStep {
  switch (request.Type) {
    case 'range':
      return range(state, asObject(request.Range));
    case 'txn':
      return transact(state, asObject(request.Txn));
    case 'leaseGrant': {
      const lease = getLease(asObject(request.LeaseGrant));
      const leases = lease === noLease ? state.leases : [...state.leases, lease].sort();
      return { state: { ...state, leases }, response: { Revision: state.revision } };
    }
    case 'leaseRevoke':
      return revoke(state, getLease(asObject(request.LeaseRevoke)));
    case 'compact':
      return compact(state, getNumber(asObject(request.Compact), 'Revision'));
    case 'defragment':
      return { state, response: { Revision: noRevision } };
    default:
      throw new Error(
        `expected a request to etcd of the type range, txn, leaseGrant, leaseRevoke, compact or defragment, got ${JSON.stringify(request.Type)}`,
      );
  }
}

/** Returns the value if it is a JSON object, and otherwise an empty object. */
export const asObject = (value: Json | undefined): JsonObject => (isObject(value) ? value : {});

/** Reads a field as an array of objects. A missing field is an empty array. */
export const getObjects = (fields: JsonObject, name: string): readonly JsonObject[] =>
  Array.isArray(fields[name]) ? (fields[name] as readonly Json[]).map(asObject) : [];

/** Reads a field as a number. A missing field is 0. */
export function getNumber(fields: JsonObject, name: string): number {
  const value = fields[name] ?? 0;
  return typeof value === 'number' ? value : Number(value);
}

/** Reads a field as a string. A missing field is empty. */
export const getString = (fields: JsonObject, name: string): string =>
  typeof fields[name] === 'string' ? fields[name] : '';

export const noLease = '0';

/** Returns the digits of a lease's ID, which has 64 bits. */
export function getLease(fields: JsonObject): string {
  return getString(fields, 'LeaseID') || String(getNumber(fields, 'LeaseID'));
}

/** The end `\0` means all keys from the start on. */
export function isInRange(key: string, options: JsonObject): boolean {
  const from = getString(options, 'Start');
  const to = getString(options, 'End');
  return to === '' ? key === from : key >= from && (key < to || to === '\0');
}

function range(state: EtcdState, request: JsonObject): EtcdStep {
  const revision = Math.max(0, getNumber(request, 'Revision'));
  if (revision > state.revision) return { state, response: { Error: 'future rev' } };
  if (revision !== 0 && revision < state.compacted) {
    return { state, response: { ClientError: 'compacted' } };
  }
  let source: EtcdState['past'] = state;
  while (source && source.revision > (revision || state.revision)) source = source.past;
  const found = source ? { Range: readRange(source, request) } : {};
  return { state, response: { ...found, Revision: state.revision } };
}

export function readRange({ keys }: EtcdState, options: JsonObject): JsonObject {
  const to = getString(options, 'End');
  const limit = getNumber(options, 'Limit');
  const names = Object.keys(keys)
    .filter((name) => isInRange(name, options))
    .sort();
  const shown = to !== '' && limit > 0 ? names.slice(0, limit) : names;
  const found = shown.map((name): JsonObject => {
    const { value, modRevision, version } = keys[name] as EtcdValue;
    const isHidden = options.KeysOnly === true;
    return { Key: name, Value: isHidden ? {} : value, ModRevision: modRevision, Version: version };
  });
  return { KVs: found, Count: names.length };
}

function transact(state: EtcdState, request: JsonObject): EtcdStep {
  const isMet = getObjects(request, 'Conditions').every((condition) => {
    const { version = 0, modRevision = 0 } = state.keys[getString(condition, 'Key')] ?? {};
    const expected = getNumber(condition, 'ExpectedVersion');
    return expected > 0
      ? version === expected
      : modRevision === getNumber(condition, 'ExpectedRevision');
  });
  const operations = getObjects(request, isMet ? 'OperationsOnSuccess' : 'OperationsOnFailure');
  let next = state;
  const results = operations.map((operation): JsonObject => {
    if (operation.Type === 'range-operation') return readRange(next, asObject(operation.Range));
    if (operation.Type === 'put-operation') {
      next = put(next, asObject(operation.Put), state.revision + 1);
      return {};
    }
    const name = getString(asObject(operation.Delete), 'Key');
    if (!Object.hasOwn(next.keys, name)) return {};
    next = { ...next, keys: without(next.keys, ([each]) => each === name) };
    return { Deleted: 1 };
  });
  if (next !== state) next = addRevision(state, next.keys);
  const response = { Txn: { Failure: !isMet, Results: results }, Revision: next.revision };
  return { state: next, response };
}

function put(state: EtcdState, options: JsonObject, modRevision: number): EtcdState {
  const name = getString(options, 'Key');
  const lease = getLease(options);
  if (lease !== noLease && !state.leases.includes(lease)) return state;
  const version = (state.keys[name]?.version ?? 0) + 1;
  const value = { value: asObject(options.Value), modRevision, version, lease };
  return { ...state, keys: { ...state.keys, [name]: value } };
}

function revoke(state: EtcdState, lease: string): EtcdStep {
  const keys = without(state.keys, ([, value]) => lease !== noLease && value.lease === lease);
  const isEmpty = Object.keys(keys).length === Object.keys(state.keys).length;
  const next = isEmpty ? state : addRevision(state, keys);
  const leases = state.leases.filter((each) => each !== lease);
  return { state: { ...next, leases }, response: { Revision: next.revision } };
}

function addRevision(state: EtcdState, keys: EtcdState['keys']): EtcdState {
  const next = { ...state, revision: state.revision + 1, keys };
  return state.past === undefined ? next : { ...next, past: state };
}

function compact(state: EtcdState, revision: number): EtcdStep {
  if (revision <= state.compacted) return { state, response: { ClientError: 'compacted' } };
  if (revision > state.revision) return { state, response: { ClientError: 'future' } };
  return { state: { ...state, compacted: revision }, response: { Revision: noRevision } };
}

function without(
  keys: EtcdState['keys'],
  shouldRemove: (entry: readonly [string, EtcdValue]) => boolean,
): EtcdState['keys'] {
  return Object.fromEntries(Object.entries(keys).filter((entry) => !shouldRemove(entry)));
}

/** Whether a recorded result of a range or a delete is the expected one. */
export function sameRange(expected: JsonObject, got: JsonObject): boolean {
  const values = getObjects(expected, 'KVs');
  const others = getObjects(got, 'KVs');
  return (
    matchesIfRecorded(expected, got, 'Count') &&
    // Go omits a zero, and nothing else tells whether a key was deleted.
    getNumber(expected, 'Deleted') === getNumber(got, 'Deleted') &&
    values.length === others.length &&
    values.every((each, at) => sameValue(each, others[at] ?? {}))
  );
}

function sameValue(expected: JsonObject, got: JsonObject): boolean {
  return (
    expected.Key === got.Key &&
    matchesIfRecorded(expected, got, 'ModRevision') &&
    matchesIfRecorded(expected, got, 'Version') &&
    sameData(asObject(expected.Value), asObject(got.Value))
  );
}

/** An absent number is unknown, not zero. For example, older reports have no `Version`. */
export function matchesIfRecorded(expected: JsonObject, got: JsonObject, name: string): boolean {
  return (got[name] ?? null) === null || getNumber(expected, name) === getNumber(got, name);
}
