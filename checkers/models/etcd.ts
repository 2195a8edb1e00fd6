import type { Json, JsonObject } from '../../core/json.ts';
import { Lookahead } from './etcd-lookahead.ts';
import {
  type EtcdState,
  emptyStore,
  asObject,
  getLease,
  getObjects,
  getNumber,
  applyEtcdRequest,
  getString,
  matchesIfRecorded,
  noLease,
  noRevision,
  sameRange,
} from './etcd-store.ts';
import { findRevisions, listChanges } from './etcd-versions.ts';
import type { Model, ModelOperation } from './model.ts';
import { toCanonicalJson, formatValue } from './value.ts';

/**
 * A whole etcd store with revisions. Its one operation, `request`, uses the requests and responses
 * that etcd's robustness tests record. It starts empty, as in those tests.
 */
export function etcdModel(init: Json | undefined, name: string): Model<EtcdState> {
  if (init !== undefined && init !== null) {
    throw new Error(`expected no initial value, since etcd starts empty, got ${formatValue(init)}`);
  }
  const identifyPast = createPastIds();
  const model: Model<EtcdState> = {
    name,
    summary: 'a whole etcd with its revisions, using the requests of its robustness tests',
    operations: ['request'],
    usage: {
      exchanges:
        'request → response, as the robustness tests of etcd write them; all keys are one partition',
      initial: 'none: it starts empty',
      advice: 'It does not check watch events.',
    },
    init: emptyStore,
    step,
    stateKey: (state) => `${identifyPast(state.past)} ${identify(state)}`,
    partition: () => null,
    readOnly: isReadOnly,
    versioning: {
      ofState: ({ revision }) => revision,
      ofOperation: findRevisions,
      isGuaranteed: true,
      specialize: (operations, isCompleted) =>
        specialize(model, new Lookahead(operations, isCompleted)),
    },
    describeOperation: ({ input, output, phase }) =>
      `${describeRequest(asObject(input))} → ${phase === 'ok' ? describeResponse(asObject(output)) : 'unknown'}`,
    describeState: ({ revision, keys }) =>
      `revision ${revision}, ${formatValue(Object.fromEntries(Object.entries(keys).map(([key, { value }]) => [key, plainValue(value)])))}`,
  };
  return model;
}

/** Returns a model whose states have only what the results of one history can tell apart. */
function specialize(model: Model<EtcdState>, lookahead: Lookahead): Model<EtcdState> {
  const { past: _, ...init } = model.init;
  const isPossible = lookahead.fitsPastReads(init);
  return {
    ...model,
    init,
    step: (state, operation) =>
      (isPossible ? step(state, operation) : []).filter(
        (next) =>
          next.revision === state.revision ||
          (lookahead.fitsPastReads(next) &&
            (operation.phase === 'ok' || lookahead.mayReachReads(next))),
      ),
    stateKey: (state) => identify(state, (key, revision) => lookahead.isMentioned(key, revision)),
  };
}

function identify(
  { revision, compacted, leases, keys }: EtcdState,
  isRelevant: (key: string, modRevision: number) => boolean = () => true,
): string {
  const entries = Object.entries(keys).map(([key, { value, modRevision, version, lease }]) =>
    JSON.stringify([key, version, lease, isRelevant(key, modRevision) && [modRevision, value]]),
  );
  return `${revision} ${compacted} ${leases.join()} ${entries.sort().join()}`;
}

/** Numbers the sequences of earlier revisions, so that a state's key does not grow with them. */
function createPastIds(): (past: EtcdState['past']) => number {
  const byContent = new Map<string, number>();
  const byState = new WeakMap<EtcdState, number>();
  return (past) => {
    const unnumbered: EtcdState[] = [];
    let oldest = past;
    for (; oldest && !byState.has(oldest); oldest = oldest.past) unnumbered.push(oldest);
    let id = (oldest && byState.get(oldest)) ?? -1;
    for (const state of unnumbered.reverse()) {
      const content = `${id} ${toCanonicalJson(state.keys as unknown as Json)}`;
      id = byContent.get(content) ?? byContent.size;
      byContent.set(content, id);
      byState.set(state, id);
    }
    return id;
  };
}

function step(state: EtcdState, { input, output, phase }: ModelOperation): readonly EtcdState[] {
  const { state: next, response } = applyEtcdRequest(state, asObject(input));
  if (phase !== 'ok') return next === state ? [state] : [state, next];
  return matches(response, asObject(output)) ? [next] : [];
}

/**
 * Returns whether a response matches the expected one. Absent expected fields match anything, and
 * errors are compared by kind.
 */
function matches(expected: JsonObject, got: JsonObject): boolean {
  const error = getString(got, 'ClientError');
  if (expected.Error !== undefined) return false;
  if (expected.ClientError !== undefined) return error.includes(getString(expected, 'ClientError'));
  if (error !== '') return false;
  if (expected.Revision !== noRevision && !matchesIfRecorded(expected, got, 'Revision'))
    return false;
  if (expected.Range !== undefined) return sameRange(asObject(expected.Range), asObject(got.Range));
  if (expected.Txn === undefined) return true;
  const wanted = asObject(expected.Txn);
  const own = asObject(got.Txn);
  const results = getObjects(wanted, 'Results');
  const ownResults = getObjects(own, 'Results');
  return (
    (wanted.Failure === true) === (own.Failure === true) &&
    results.length === ownResults.length &&
    results.every((each, at) => sameRange(each, ownResults[at] ?? {}))
  );
}

function isReadOnly(operation: ModelOperation): boolean {
  const type = asObject(operation.input).Type;
  if (type === 'range' || type === 'defragment') return true;
  return type === 'txn' && listChanges(operation).length === 0;
}

const plainValue = (value: JsonObject): Json =>
  value.Value ?? (value.Hash === undefined ? '' : `hash ${JSON.stringify(value.Hash)}`);

function describeRequest(request: JsonObject): string {
  if (request.Type === 'range') return describeRange(asObject(request.Range));
  if (request.Type === 'leaseGrant') return `leaseGrant ${getLease(asObject(request.LeaseGrant))}`;
  if (request.Type === 'leaseRevoke')
    return `leaseRevoke ${getLease(asObject(request.LeaseRevoke))}`;
  if (request.Type === 'compact')
    return `compact to revision ${getNumber(asObject(request.Compact), 'Revision')}`;
  if (request.Type !== 'txn') return getString(request, 'Type');
  const txn = asObject(request.Txn);
  const conditions = getObjects(txn, 'Conditions').map((condition) => {
    const version = getNumber(condition, 'ExpectedVersion');
    const is =
      version > 0 ? `version ${version}` : `revision ${getNumber(condition, 'ExpectedRevision')}`;
    return `${getString(condition, 'Key')} has ${is}`;
  });
  const does = (name: string): string => getObjects(txn, name).map(describeTxnOperation).join(', ');
  const success = does('OperationsOnSuccess');
  return conditions.length === 0 ? success : `if ${conditions.join(' and ')}: ${success}`;
}

function describeTxnOperation(operation: JsonObject): string {
  const put = asObject(operation.Put);
  const deleted = asObject(operation.Delete);
  if (operation.Type === 'range-operation') return describeRange(asObject(operation.Range));
  if (operation.Type !== 'put-operation') return `delete ${getString(deleted, 'Key')}`;
  const lease = getLease(put) === noLease ? '' : ` with lease ${getLease(put)}`;
  return `put ${getString(put, 'Key')} ${formatValue(plainValue(asObject(put.Value)))}${lease}`;
}

function describeRange(options: JsonObject): string {
  const from = getString(options, 'Start');
  const to = getString(options, 'End');
  const revision = getNumber(options, 'Revision');
  const at = revision === 0 ? '' : ` at revision ${revision}`;
  return to === '' ? `get ${from}${at}` : `range ${from} to ${to}${at}`;
}

const maxListedKeys = 3;

function describeResponse(response: JsonObject): string {
  const error = getString(response, 'ClientError');
  if (error !== '') return error;
  const txn = asObject(response.Txn);
  const found = [asObject(response.Range), ...getObjects(txn, 'Results')]
    .flatMap((each) => getObjects(each, 'KVs'))
    .map((each) => `${getString(each, 'Key')} ${formatValue(plainValue(asObject(each.Value)))}`);
  const listed = found.length > maxListedKeys ? [`${found.length} keys`] : found;
  const parts = [...(txn.Failure === true ? ['not so'] : []), ...listed];
  const revision = getNumber(response, 'Revision');
  if (revision !== noRevision) parts.push(`revision ${revision}`);
  return parts.length === 0 ? 'done' : parts.join(', ');
}
