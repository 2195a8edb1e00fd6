// Chooses the reads that may show what a pair of requests has done.
import { type ApiRequest, getParams } from '../../core/api/description.ts';
import type { Race, RaceRequest } from '../../core/api/script.ts';
import { listReferences } from '../observations/transcript.ts';
import type { Episode } from './episode.ts';
import { listNames, redirect, withParams } from './names.ts';

/** Each is sent four times before the useless ones are known. */
const maxReads = 20;
const firstReadId = 30_000;

/** Lists reads of what the pair names, of what it and its prefix create, and of whole collections, in that order. */
export function listReads(
  { steps, reads }: Episode,
  { prefix, pair }: Pick<Race, 'prefix' | 'pair'>,
): RaceRequest[] {
  const requests = [...pair, ...prefix.toReversed()];
  const known = new Set([...prefix, ...pair].flatMap(listNames).map(({ key }) => key));
  // The first read of an operation is a plain one.
  const plain = [...Map.groupBy(reads, ({ operation }) => operation).values()].flatMap((same) =>
    same.slice(0, 1),
  );
  const named = pair.flatMap((request) => {
    const params = Object.fromEntries(
      [...prefix, ...pair, request].flatMap((each) => Object.entries(getParams(each))),
    );
    const bound = plain.map((read) => ({ ...read, args: withParams(read.args, params) }));
    return bound.filter((read) => {
      const names = listNames(read).filter(({ slot }) => slot !== undefined);
      return names.length > 0 && names.every(({ slot = '' }) => Object.hasOwn(params, slot));
    });
  });
  const created = requests.flatMap((request) =>
    reads.flatMap((read): ApiRequest | [] => {
      const sourceId = listReferences(read.args).at(-1)?.$from[0];
      const source = steps.find(({ id }) => id === sourceId);
      if (source?.operation !== request.operation) return [];
      // The names of its parents are those with which the object was created.
      const parents = Object.entries(getParams(request)).filter(
        ([slot]) => listReferences(getParams(read)[slot])[0]?.$from[0] !== source.id,
      );
      const args = redirect(read.args, new Map([[source.id, request.id]]));
      return { ...read, args: withParams(args, Object.fromEntries(parents)) };
    }),
  );
  // A body may have given the object its name.
  const guessed = reads.filter((read) => {
    const names = listNames(read);
    return names.length > 0 && names.every(({ key }) => known.has(key));
  });
  const whole = plain.filter((read) => listNames(read).length === 0);
  const available = new Set(requests.map(({ id }) => id));
  const distinct = new Map(
    [...named, ...created, ...guessed, ...whole]
      .filter(({ args }) => listReferences(args).every(({ $from: [id] }) => available.has(id)))
      .map((read) => [JSON.stringify([read.operation, read.args]), read]),
  );
  return [...distinct.values()]
    .slice(0, maxReads)
    .map((read, at) => ({ kind: 'lookup', id: firstReadId + at, ...read }));
}
