/* The placeholders whose values dtest generates: `{unique}` and `{client}`. */
import { randomInt } from 'node:crypto';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Client } from '../../../core/system/system.ts';
import type { Transport } from '../transport.ts';

/** The generated values of one request. */
export type GeneratedValues = Readonly<Record<'unique' | 'client', number>>;

/** A client whose requests are templates. */
interface TemplateClient extends AsyncDisposable {
  invoke(op: Op, generated: GeneratedValues): Promise<Outcome>;
}

/** Starts anywhere, since a service may remember the numbers of earlier runs. Stays below 2^31. */
let lastUniqueNumber = randomInt(1e9);

/** Returns a number that no other request or client of the run has. */
export function createUniqueNumber(transport: Transport | undefined): number {
  return transport?.virtualNetwork?.createUniqueNumber() ?? ++lastUniqueNumber;
}

/**
 * Gives each request of a client its generated values.
 *
 * The client keeps its ID until it asks for a lock that it may still own, for example because a
 * follower refused its release. Many services grant a lock to its owner again, with the same token,
 * and that would look like a violation. After an indeterminate operation, the runner opens another
 * client, so a request that arrives late cannot release a later grant either.
 */
export function withGeneratedValues(transport: Transport | undefined, own: TemplateClient): Client {
  let client = createUniqueNumber(transport);
  const ownedLocks = new Set<Op['key']>();
  return {
    async invoke(op) {
      if (op.op === 'acquire' && ownedLocks.has(op.key)) {
        client = createUniqueNumber(transport);
        ownedLocks.clear();
      }
      const outcome = await own.invoke(op, { client, unique: createUniqueNumber(transport) });
      if (op.op === 'acquire' && outcome.phase !== 'fail') ownedLocks.add(op.key);
      if (op.op === 'release' && outcome.phase === 'ok') ownedLocks.delete(op.key);
      return outcome;
    },
    [Symbol.asyncDispose]: () => own[Symbol.asyncDispose](),
  };
}

/** Replaces `{unique}` and `{client}` in the values of headers or metadata. */
export function substituteInHeaders(
  headers: Readonly<Record<string, string>>,
  { unique, client }: GeneratedValues,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [
      name,
      value.replaceAll('{unique}', `${unique}`).replaceAll('{client}', `${client}`),
    ]),
  );
}
