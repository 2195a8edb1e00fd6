import type { Json } from '../../../core/json.ts';
import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { ClientTarget, Operations } from '../../custom/operations.ts';
import { type Mongodb, type UpdateResult, openMongodb } from './connection.ts';

const duplicateKey = 11_000;

/** Makes the server give up a linearizable read that no majority confirms. */
const maxReadMs = 5000;

/**
 * Part of every update. MongoDB does not replicate an update that changes nothing, so a deposed
 * primary could acknowledge it even with `w=majority`.
 */
const nextVersion = { $inc: { version: 1 } };

/** Stores each object as a document, with the key as its `_id`. */
export const mongodbClient: Operations<Mongodb> = {
  open: openMongodb,
  close: (connection) => connection.close(),
  async read({ key }, { connection: { objects, session }, settings }) {
    const options =
      session === undefined
        ? { readConcern: { level: settings.readConcern }, maxTimeMS: maxReadMs }
        : { session };
    return (await objects.findOne({ _id: key }, options))?.value;
  },
  write: ({ key, value }, node) => update(node, { _id: key }, { $set: { value } }),
  async cas({ key, from, to }, node) {
    const filter = { _id: key, value: { $eq: from } };
    try {
      const result = await update(node, filter, { $set: { value: to } }, from === null);
      return result.matchedCount + result.upsertedCount > 0;
    } catch (error) {
      // The upsert found the document with another value.
      if ((error as { readonly code?: unknown }).code === duplicateKey) return false;
      throw error;
    }
  },
  append,
  add: append,
  async increment({ key }, { connection: { objects } }) {
    const options = { upsert: true, returnDocument: 'after' };
    const updated = await objects
      .findOneAndUpdate({ _id: key }, { $inc: { value: 1 } }, options)
      .catch(throwClassified);
    return updated?.value;
  },
  delete: ({ key }, node) => update(node, { _id: key }, { $unset: { value: true } }),
  // Every error of a commit is indeterminate, because the driver retries it and reports only the
  // last attempt.
  async transaction(steps, { connection, settings }) {
    const session = connection.client.startSession();
    connection.session = session;
    try {
      session.startTransaction({ readConcern: { level: settings.txnReadConcern } });
      await steps();
      await session.commitTransaction();
    } finally {
      connection.session = undefined;
      await session.endSession();
    }
  },
};

function append(
  { key, value }: { readonly key: string; readonly value: Json },
  node: ClientTarget<Mongodb>,
): Promise<UpdateResult> {
  return update(node, { _id: key }, { $push: { value } });
}

function update(
  { connection: { objects, session } }: ClientTarget<Mongodb>,
  filter: object,
  change: object,
  upsert = true,
): Promise<UpdateResult> {
  return objects
    .updateOne(filter, { ...change, ...nextVersion }, { upsert, session })
    .catch(throwClassified);
}

/**
 * A write has definitely failed only if the driver found no primary to send it to. Error codes such
 * as `NotWritablePrimary` do not say whether it was applied (SERVER-66479).
 */
function throwClassified(error: unknown): never {
  const wasNotSent = error instanceof Error && error.name === 'MongoServerSelectionError';
  throw wasNotSent ? new DefiniteFailure(error.message) : error;
}
