import { Agent, get } from 'node:http';
import { isNatural } from '../bundled/protocols/fields.ts';
import { type Address, formatAddress } from '../core/cluster/cluster.ts';
import { tryParseJson, isObject } from '../core/json.ts';
import { messageOf } from '../core/message-of.ts';
import type { NodeStatus } from '../core/system/system.ts';

/** A node that does not report its status within this time counts as unresponsive. */
const deadlineMs = 500;

/** Fetches `/status`. Rejects on a timeout or an invalid response. */
export async function fetchStatus(address: Address, withinMs = deadlineMs): Promise<NodeStatus> {
  const url = `http://${formatAddress(address)}/status`;
  const { code, text } = await requestStatus(address, withinMs).catch((cause: unknown) => {
    throw new Error(`no answer from ${url} within ${withinMs} ms: ${messageOf(cause)}`, { cause });
  });
  if (code !== 200) throw new Error(`expected ${url} to answer 200, got ${code}`);
  const status = parse(text);
  if (status === undefined) {
    throw new Error(`expected a node's status from ${url}, got ${text.slice(0, 200)}`);
  }
  return status;
}

/**
 * A run asks each node many times a second. With `fetch`, that would take a quarter of dtest's CPU time.
 * An idle connection closes before the five seconds after which the server could close it under a request.
 */
const agent = new Agent({ keepAlive: true, timeout: 4000 });

function requestStatus(
  { host, port }: Address,
  withinMs: number,
): Promise<{ readonly code: number | undefined; readonly text: string }> {
  return new Promise((resolve, reject) => {
    const request = get({ host, port, path: '/status', agent }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.on('error', reject).on('end', () => resolve({ code: response.statusCode, text }));
    });
    const timer = setTimeout(() => request.destroy(new Error('timeout')), withinMs);
    request.on('error', reject).on('close', () => clearTimeout(timer));
  });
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
