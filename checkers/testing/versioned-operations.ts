// Generators whose conditions keep succeeding in long histories, and whose mutations reach every field.
import { type ExactNumber, addExact, isExactNumber } from '../../core/exact-json.ts';
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import type { Rng } from '../../core/math/rng.ts';
import { type EtcdState, applyEtcdRequest, emptyStore } from '../models/etcd-store.ts';
import type { Versioned } from '../models/versioned-register.ts';
import type { OperationGenerator } from './generated-operation.ts';

/** Creates the generator of one history. `acknowledged` is the fraction of writes that return no version, and `deletes` that of deletes. */
export function createVersionedRegisterOps(
  acknowledged: number,
  maxStep = 1,
  deletes = 0,
): OperationGenerator {
  let lastVersion: ExactNumber = 0;
  return (draw, rng) => {
    const skipped = Math.floor(rng.float() * maxStep);
    const read = (state: unknown): Json => {
      const { value, version } = state as Versioned<ExactNumber>;
      // The first read chooses the version of a write that returned none.
      lastVersion = addExact(version, 'excluded' in (state as object) ? skipped : 0);
      return { value, version: lastVersion };
    };
    const kind = rng.float();
    if (kind < deletes) return { op: 'delete', value: null, answer: () => null, other: () => null };
    if (kind < 0.45) return { op: 'read', value: null, answer: read, other: perturb };
    const op = kind < 0.8 ? 'write' : 'cas';
    const value = op === 'cas' ? [lastVersion, draw()] : draw();
    if (rng.float() < acknowledged) return { op, value, answer: () => value, other: () => value };
    const answer = (state: unknown): Json => ({
      version: addExact((state as Versioned<ExactNumber>).version, 1 + skipped),
    });
    return { op, value, answer, other: perturb };
  };
}

/** Creates the generator of one history, with every kind of request. */
export function createEtcdOps(): OperationGenerator {
  let recent = emptyStore;
  return (draw, rng) => {
    const atCall = recent;
    const request = createRequest(atCall, draw, rng);
    return {
      op: 'request',
      value: request,
      answer: (state) => applyEtcdRequest((recent = state as EtcdState), request).response,
      other(right, source) {
        if (source.float() < 0.6) return perturb(right, source);
        const { Revision = null } = right as JsonObject;
        return { ...applyEtcdRequest(atCall, request).response, Revision };
      },
    };
  };
}

const keys = ['a', 'b', 'c'];

function createRequest(recent: EtcdState, draw: () => number, rng: Rng): JsonObject {
  const kind = rng.float();
  const pastRevision = Math.max(1, recent.revision - rng.int(0, 2));
  if (kind < 0.4)
    return {
      Type: 'range',
      Range: { ...createRange(rng), Revision: rng.pick([0, 0, pastRevision]) },
    };
  if (kind < 0.45) return { Type: 'leaseGrant', LeaseGrant: { LeaseID: 1 } };
  if (kind < 0.48) return { Type: 'leaseRevoke', LeaseRevoke: { LeaseID: 1 } };
  if (kind < 0.51) return { Type: 'compact', Compact: { Revision: pastRevision } };
  if (kind < 0.52) return { Type: 'defragment' };
  const key = rng.pick(keys);
  const condition = { Key: key, ExpectedRevision: recent.keys[key]?.modRevision ?? 0 };
  const createBranch = (length: number): Json =>
    Array.from({ length }, () => createTxnOperation(draw, rng));
  return {
    Type: 'txn',
    Txn: {
      Conditions: rng.float() < 0.5 ? [condition] : [],
      OperationsOnSuccess: createBranch(rng.pick([1, 1, 2, 3])),
      OperationsOnFailure: createBranch(rng.int(0, 1)),
    },
  };
}

function createTxnOperation(draw: () => number, rng: Rng): JsonObject {
  const kind = rng.float();
  if (kind < 0.15) return { Type: 'range-operation', Range: createRange(rng) };
  if (kind < 0.35) return { Type: 'delete-operation', Delete: { Key: rng.pick(keys) } };
  const put = { Key: rng.pick(keys), Value: { Hash: draw() }, LeaseID: kind < 0.5 ? 1 : 0 };
  return { Type: 'put-operation', Put: put };
}

function createRange(rng: Rng): JsonObject {
  if (rng.float() < 0.4) return { Start: rng.pick(keys) };
  return { Start: 'a', End: 'z', Limit: rng.pick([0, 0, 2]), KeysOnly: rng.float() < 0.1 };
}

/** Changes one number or flag of a value. */
function perturb(value: Json, rng: Rng): Json {
  if (isExactNumber(value)) return addExact(value, rng.pick([-2, -1, 1]));
  if (typeof value === 'boolean') return !value;
  if (typeof value !== 'object' || value === null || Object.keys(value).length === 0) return value;
  const [name, inner = null] = rng.pick(Object.entries(value as JsonObject));
  const changed = perturb(inner, rng);
  return isObject(value) ? { ...value, [name]: changed } : value.with(Number(name), changed);
}
