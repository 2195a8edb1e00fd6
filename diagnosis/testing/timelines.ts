// Parts of timelines, from which a case of a few words is composed. Times are in seconds.
import { expect, it } from 'vitest';
import { readRecords } from '../../commands/shared/explain/testing/recorded-story.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import { findCauses } from '../causes.ts';
import type { Records } from '../scene.ts';

export type Lines = readonly string[];
export type Case = readonly [subject: string, expected: string, ...parts: Lines[]];

const line = (second: number, node: string, rest: string): string =>
  `${second.toFixed(4)} ${node} ${rest}`;
const event = (second: number, node: string, kind: string, text: string): Lines => [
  line(second, node, `${kind} - ${text}`),
];

/** A write of the only key. Every operation takes 4 ms. */
export function write(second: number, node: string, value: number, phase = 'ok'): Lines {
  const process = `p${Math.round(1000 * second)}`;
  return [
    line(second, node, `invoke ${process} | write key=7 value=${value}`),
    line(second + 0.004, node, `${phase} ${process} | write key=7 value=${value}`),
  ];
}

export function read(second: number, node: string, value: number): Lines {
  const process = `p${Math.round(1000 * second)}`;
  return [
    line(second, node, `invoke ${process} | read key=7`),
    line(second + 0.004, node, `ok ${process} | read key=7 value=${value}`),
  ];
}

interface FaultFields {
  readonly targets: readonly string[];
  readonly data?: object;
  /** What it reports at its end. */
  readonly seen?: object;
}

function formatFault(
  name: string,
  from: number,
  to: number,
  { seen, ...fields }: FaultFields,
): Lines {
  const prefix = `fault f${Math.round(10 * from)} ${name}`;
  return [
    line(from, '-', `${prefix} begins: it | ${JSON.stringify({ variant: 'one', ...fields })}`),
    line(from, '-', `${prefix} is active: it`),
    line(to, '-', `${prefix} is healed: it | ${JSON.stringify({ seen })}`),
  ];
}

export function fault(name: string, targets: readonly string[], from: number, to: number): Lines {
  return formatFault(name, from, to, { targets });
}

/** A partition that isolates its target. */
export function isolate(node: string, from: number, to: number, peers = ['n1', 'n2', 'n3']): Lines {
  const cut = peers.filter((peer) => peer !== node).map((peer) => ({ from: node, to: peer }));
  return formatFault('partition', from, to, { targets: [node], data: { cut } });
}

/** An ambush whose steps each hit a node after some milliseconds. */
export function ambush(
  from: number,
  to: number,
  ...steps: (readonly [number, string, string])[]
): Lines {
  const seen = {
    steps: steps.map(([afterMs, node, action]) => ({ afterMs, node, action, step: action })),
  };
  return formatFault('ambush', from, to, { targets: [], seen });
}

/** The status samples of a run. In each, one node leads and the others follow. */
export function leaders(...samples: (readonly [second: number, leader: string])[]): Lines {
  const statusSamples = samples.map(([second, leader], term) => ({
    timeNs: second * 1e9,
    statuses: Object.fromEntries(
      ['n1', 'n2', 'n3'].map((id) => [id, { role: id === leader ? 'leader' : 'follower', term }]),
    ),
  }));
  return [`# records ${JSON.stringify({ statusSamples })}`];
}

export const start = (second: number, node = 'n1'): Lines =>
  event(second, node, 'start', 'started');
export const exit = (second: number, code = 1): Lines =>
  event(second, 'n1', 'exit', `exited with code ${code}`);
export const store = (second: number, path: string, text: string, at = 0): Lines =>
  event(second, 'n1', 'write', `${path}, 4 bytes at ${at} | ${text}`);
export const load = (second: number, path: string): Lines =>
  event(second, 'n1', 'read', `${path}, 16 bytes at 0`);
export const file = (second: number, text: string): Lines => event(second, 'n1', 'file', text);
export const failCall = (second: number, path = '/data/log', node = 'n1'): Lines =>
  event(second, node, 'machine', `injected error: write to ${path} failed with ENOSPC`);
export const ambushCall = (second: number, node: string): Lines =>
  event(second, node, 'machine', 'an ambush strikes at the append to /data/log');
export const fullDisk = (second: number, path?: string): Lines => [
  ...fault('disk', ['n1'], second - 0.1, second + 0.1),
  ...failCall(second, path),
];

/** The kill of a simulated n1, which starts again 0.2 s later. */
export function kill(second: number): Lines {
  return [
    ...fault('kill', ['n1'], second, second + 0.2),
    ...event(second, 'n1', 'kill', 'killed'),
    ...start(second + 0.2),
  ];
}

/** The same for a power loss, which leaves each file in the given form. */
export function losePower(
  second: number,
  ...damage: readonly (readonly [path: string, form: string, from?: number])[]
): Lines {
  return [
    ...fault('power', ['n1'], second, second + 0.2),
    ...event(second, 'n1', 'power', 'lost power'),
    ...damage.flatMap(([path, form, from = 0]) =>
      event(
        second,
        'n1',
        'damage',
        `${path} changed (power loss: ${form}, bytes ${from} to ${from + 4} of ${path})`,
      ),
    ),
    ...start(second + 0.2),
  ];
}

export function report(second: number, node: string, finding: object): Lines {
  return [line(second, node, `violation - it went wrong | ${JSON.stringify(finding)}`)];
}

/** The crash of a real n1. That of a simulated one has an `exit` too. */
export const crash = (second: number): Lines =>
  report(second, 'n1', { kind: 'crash', signature: 'a node crashed: bad', crash: { code: 1 } });
export const exitAndCrash = (second: number): Lines => [...exit(second), ...crash(second)];
export const outage = (node = 'n1'): Lines =>
  report(30, node, { kind: 'outage', signature: 'no write succeeded' });

export function readTimeline(parts: readonly Lines[]): Promise<Records> {
  const getSecond = (text: string): number => (text.startsWith('#') ? -1 : parseFloat(text));
  const lines = parts.flat().toSorted((one, other) => getSecond(one) - getSecond(other));
  return readRecords(`${lines.join('\n')}\n`);
}

export async function explain(parts: readonly Lines[]): Promise<Cause[]> {
  return findCauses(await readTimeline(parts))!;
}

/** Returns a text such as `cut-off n2 at 0.9 by partition`. */
function describeLink({ link }: Cause): string {
  if (link.kind === 'no-fault') return link.kind;
  if (link.kind === 'unlinked') return `unlinked of ${link.faults}`;
  const what =
    link.kind === 'fault' ? `${link.relation} ${link.node}` : `${link.kind} ${link.path}`;
  const call =
    link.kind === 'damage' && link.afterFailedCall !== undefined ? ' after a failed call' : '';
  return `${what} at ${link.atNs / 1e9} by ${link.fault?.name}${call}`;
}

/** Defines a test for each case, which compares the link of its first cause with the expected text. */
export function defineLinkCases(cases: readonly Case[]): void {
  it.for(cases)('%s: %s', async ([, expected, ...parts]) => {
    expect(describeLink((await explain(parts))[0]!)).toBe(expected);
  });
}

/** n1 has acknowledged 54, and then 55 at 1 s. */
export const writes = [...write(0.5, 'n1', 54), ...write(1, 'n1', 55)];
export const simulated = start(-0.1);
