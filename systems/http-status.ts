import { isNatural } from '../bundled/protocols/fields.ts';
import { type Address, formatAddress } from '../core/cluster/cluster.ts';
import { tryParseJson, isObject } from '../core/json.ts';
import type { NodeStatus } from '../core/system/system.ts';

/** A node that does not report its status within this time counts as unresponsive. */
const deadlineMs = 500;

/** Fetches `/status`. Rejects on a timeout or an invalid response. */
export async function fetchStatus(address: Address, withinMs = deadlineMs): Promise<NodeStatus> {
  const url = `http://${formatAddress(address)}/status`;
  const { ok, code, text } = await get(url, withinMs);
  if (!ok) throw new Error(`expected ${url} to answer 200, got ${code}`);
  const status = parse(text);
  if (status === undefined) {
    throw new Error(`expected a node's status from ${url}, got ${text.slice(0, 200)}`);
  }
  return status;
}

async function get(
  url: string,
  withinMs: number,
): Promise<{ ok: boolean; code: number; text: string }> {
  try {
    const signal = AbortSignal.timeout(withinMs);
    const response = await fetch(url, { signal, redirect: 'error' });
    return { ok: response.ok, code: response.status, text: await response.text() };
  } catch (error) {
    const { message, cause } = error as Error;
    const why = cause instanceof Error ? cause.message : message;
    throw new Error(`no answer from ${url} within ${withinMs} ms: ${why}`, { cause: error });
  }
}

const roles = new Set(['leader', 'follower', 'candidate', 'other', 'equal']);

function parse(text: string): NodeStatus | undefined {
  const value = tryParseJson(text);
  if (!isObject(value)) return undefined;
  const { id, role, term, leader, members, commitIndex, appliedIndex, counters } = value;
  if (typeof id !== 'string' || typeof role !== 'string' || !roles.has(role)) return undefined;
  if (!isNatural(term) || !isNatural(commitIndex) || !isNatural(appliedIndex)) return undefined;
  if (leader !== undefined && leader !== null && typeof leader !== 'string') return undefined;
  if (!isCounters(counters)) return undefined;
  if (members !== undefined && !isStringArray(members)) return undefined;
  return {
    id,
    role: role as NodeStatus['role'],
    term,
    commitIndex,
    appliedIndex,
    counters,
    ...(typeof leader === 'string' ? { leader } : {}),
    ...(members === undefined ? {} : { members }),
  };
}

function isStringArray(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}

function isCounters(value: unknown): value is Readonly<Record<string, number>> {
  return isObject(value) && Object.values(value).every((each) => typeof each === 'number');
}
