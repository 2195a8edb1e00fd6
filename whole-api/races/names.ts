// Gives each execution of a race objects of its own, so that it needs no new process. Every invented name
// gets the execution's tag. Answers lose that tag again, and whatever has only the tags of others.
import { sameData } from '../../core/collections/same-data.ts';
import type { FreshName, ScriptedRequest } from '../../core/api/script.ts';
import { type Json, isObject } from '../../core/json.ts';
import { isReference } from '../observations/transcript.ts';

/** Letters and digits suit nearly every name, and a constant length keeps the sizes in answers alike. */
const anyTag = /qz\d{5}/gi;

export function formatTag(number: number): string {
  return `qz${String(number).padStart(5, '0')}`;
}

export function removeTags(text: string): string {
  return text.replaceAll(anyTag, '');
}

export function isFresh(value: unknown): value is FreshName {
  return isObject(value) && typeof value.$fresh === 'string';
}

/** Replaces the single values, the fresh names and the references in some arguments. `path` leads to each. */
export function mapLeaves(
  args: Json | undefined,
  map: (leaf: Json, path: readonly string[]) => Json,
  path: readonly string[] = [],
): Json {
  if (typeof args !== 'object' || args === null || isFresh(args) || isReference(args))
    return map(args ?? null, path);
  if (Array.isArray(args))
    return (args as readonly Json[]).map((each) => mapLeaves(each, map, path));
  return Object.fromEntries(
    Object.entries(args).map(([key, part]) => [key, mapLeaves(part, map, [...path, key])]),
  );
}

/** Removes the items and the keys that belong to other executions. */
export function removeForeign(value: Json, tag: string): Json {
  const isForeign = (part: Json): boolean => {
    const tags = JSON.stringify(part).match(anyTag);
    return tags !== null && !tags.some((each) => each.toLowerCase() === tag);
  };
  if (Array.isArray(value)) {
    const own = (value as readonly Json[]).filter((item) => !isForeign(item));
    return own.map((item) => removeForeign(item, tag));
  }
  if (!isObject(value)) return value;
  // An object may also list its items by their identifiers.
  const own = Object.entries(value).filter(
    ([key, part]) => !isForeign(key) && !(/\d/.test(key) && isObject(part) && isForeign(part)),
  );
  return Object.fromEntries(own.map(([key, part = null]) => [key, removeForeign(part, tag)]));
}

/** A fresh name or a reference in a request. */
export interface Name {
  /** Equal for equal names. */
  readonly key: string;
  /** The placeholder that has it. Absent in a body. */
  readonly slot: string | undefined;
  /** The request whose answer has it. Absent for a fresh name. */
  readonly sourceId: number | undefined;
}

/** Lists what names the objects of a request. If its URL has a name, a fresh one in its body is only a value. */
export function listNames({ args }: Pick<ScriptedRequest, 'args'>): Name[] {
  const names: Name[] = [];
  mapLeaves(args, (leaf, [part, slot]) => {
    const sourceId = isReference(leaf) ? leaf.$from[0] : undefined;
    if (sourceId !== undefined || isFresh(leaf))
      names.push({
        key: JSON.stringify(leaf),
        slot: part === 'params' ? slot : undefined,
        sourceId,
      });
    return leaf;
  });
  const hasSlot = names.some(({ slot }) => slot !== undefined);
  return names.filter(({ slot, sourceId }) => !hasSlot || (slot ?? sourceId) !== undefined);
}

export function isSameRequest(one: ScriptedRequest, other: ScriptedRequest): boolean {
  return one.operation === other.operation && sameData(one.args, other.args);
}

/** Replaces the placeholders of a request for which `params` has a value. */
export function withParams(args: Json, params: Readonly<Record<string, Json | undefined>>): Json {
  return mapLeaves(args, (leaf, [part, slot = '']) =>
    part === 'params' && Object.hasOwn(params, slot) ? (params[slot] ?? leaf) : leaf,
  );
}

/** Lets the references to some requests name others. */
export function redirect(args: Json, ids: ReadonlyMap<number, number>): Json {
  return mapLeaves(args, (leaf) => {
    if (!isReference(leaf)) return leaf;
    const [id, ...path] = leaf.$from;
    return { $from: [ids.get(id) ?? id, ...path] };
  });
}
