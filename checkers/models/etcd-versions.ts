import type { JsonObject } from '../../core/json.ts';
import { asObject, getNumber, getObjects, getString } from './etcd-store.ts';
import type { ModelOperation } from './model.ts';
import type { VersionHint, VersionedRead, VersionedWrite } from './versioning.ts';

/** Returns what a request and its response reveal about revisions. It uses only results that the model checks. */
export function findRevisions(operation: ModelOperation): VersionHint {
  const request = asObject(operation.input);
  const response = asObject(operation.output);
  const changes = listChanges(operation);
  const writes = changes.map(toWrite);
  if (operation.phase !== 'ok') return { isUpdate: request.Type === 'txn', writes };
  const version = getNumber(response, 'Revision');
  const isMaintenance = request.Type === 'compact' || request.Type === 'defragment';
  if (isMaintenance || version === 0 || getString(response, 'ClientError') !== '')
    return { writes };
  if (changes.length === 0) return { version, reads: listReads(operation, version) };
  // In the model, a put with an unknown lease has no effect.
  const isUpdate = changes.every((each) => getNumber(asObject(each.Put), 'LeaseID') === 0);
  return { version, isUpdate, writes };
}

/** Lists the puts and deletes of a transaction that may have changed a key, given its response. */
export function listChanges(operation: ModelOperation): readonly JsonObject[] {
  const results = listResults(operation);
  return listExecuted(operation).filter(({ Type: type }, at) => {
    if (type === 'range-operation') return false;
    if (type === 'put-operation' || operation.phase !== 'ok') return true;
    return getNumber(results[at] ?? {}, 'Deleted') !== 0;
  });
}

/** Lists the operations of the branch that a transaction took, or of both if that is unknown. */
function listExecuted({ input, output, phase }: ModelOperation): readonly JsonObject[] {
  const request = asObject(input);
  if (request.Type !== 'txn') return [];
  const onSuccess = getObjects(asObject(request.Txn), 'OperationsOnSuccess');
  const onFailure = getObjects(asObject(request.Txn), 'OperationsOnFailure');
  if (phase !== 'ok') return [...onSuccess, ...onFailure];
  return asObject(asObject(output).Txn).Failure === true ? onFailure : onSuccess;
}

function listResults({ output }: ModelOperation): readonly JsonObject[] {
  return getObjects(asObject(asObject(output).Txn), 'Results');
}

function listReads(operation: ModelOperation, revision: number): readonly VersionedRead[] {
  const request = asObject(operation.input);
  if (request.Type !== 'range') {
    const results = listResults(operation);
    return listExecuted(operation).flatMap((each, at) =>
      toReads(asObject(each.Range), results[at] ?? {}),
    );
  }
  const options = asObject(request.Range);
  const isCurrent = [0, revision].includes(getNumber(options, 'Revision'));
  return isCurrent ? toReads(options, asObject(asObject(operation.output).Range)) : [];
}

function toReads(options: JsonObject, result: JsonObject): readonly VersionedRead[] {
  if (options.KeysOnly === true) return [];
  return getObjects(result, 'KVs')
    .map((each) => ({
      key: getString(each, 'Key'),
      value: identifyValue(each),
      version: getNumber(each, 'ModRevision'),
    }))
    .filter(({ version }) => version !== 0);
}

function toWrite(change: JsonObject): VersionedWrite {
  const put = asObject(change.Put);
  return change.Type === 'put-operation'
    ? { key: getString(put, 'Key'), value: identifyValue(put) }
    : { key: getString(asObject(change.Delete), 'Key'), value: null };
}

function identifyValue(holder: JsonObject): string | number {
  const value = asObject(holder.Value);
  return getString(value, 'Value') || getNumber(value, 'Hash');
}
