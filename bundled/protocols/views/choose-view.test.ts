import { describe, expect, it } from 'vitest';
import { type NodeReport, nextCommand } from './choose-view.ts';
import { type RegisteredView, initialView, applyViewCommand } from './view.ts';

const nodes = ['n1', 'n2', 'n3'];
const all: RegisteredView = { number: 2, members: nodes, holders: nodes };
const calm: NodeReport = { view: 2, startedIn: 0, isSettled: true, silent: [], ready: [] };

interface Case {
  readonly title: string;
  readonly current?: RegisteredView;
  readonly gone?: readonly string[];
  readonly reports?: Readonly<Record<string, NodeReport>>;
  /** Returns the members of the proposed view, or any other proposed command. */
  readonly next: readonly string[] | 'settled' | null;
}

const cases: readonly Case[] = [
  { title: 'starts with all nodes', current: initialView(nodes), next: nodes },
  { title: 'keeps a healthy view', next: null },
  { title: 'removes a failed backup', gone: ['n2'], next: ['n1', 'n3'] },
  { title: 'replaces a failed primary', gone: ['n1'], next: ['n2', 'n3'] },
  {
    title: 'removes a backup that the primary cannot reach',
    reports: { n1: { ...calm, silent: ['n3'] } },
    next: ['n1', 'n2'],
  },
  {
    title: 'removes one member that cannot hear the decider',
    reports: { n1: { ...calm, silent: ['n1'] }, n2: { ...calm, silent: ['n2'] } },
    next: ['n2', 'n3'],
  },
  {
    title: 'keeps the members that cannot hear a failed decider',
    gone: ['n3'],
    reports: { n1: { ...calm, silent: ['n1'] } },
    next: ['n1', 'n2'],
  },
  {
    title: 'removes the decider if the only up-to-date member cannot hear it',
    current: { ...all, holders: ['n1'] },
    reports: { n1: { ...calm, silent: ['n1'] } },
    next: ['n1', 'n2'],
  },
  {
    title: 'replaces a primary that has restarted, and keeps it as a backup',
    reports: { n1: { ...calm, startedIn: 2 } },
    next: ['n2', 'n3', 'n1'],
  },
  {
    title: 'does not promote a backup that has not caught up',
    current: { ...all, holders: ['n1', 'n3'] },
    gone: ['n1'],
    next: ['n3', 'n2'],
  },
  {
    title: 'waits if no up-to-date member is left',
    current: { ...all, holders: ['n1'] },
    gone: ['n1'],
    next: null,
  },
  {
    title: 'records that all members have caught up',
    current: { ...all, holders: ['n1'] },
    reports: { n1: calm },
    next: 'settled',
  },
  {
    title: 'waits until all members have caught up',
    current: { ...all, holders: ['n1'] },
    reports: { n1: { ...calm, isSettled: false } },
    next: null,
  },
  {
    title: 'adds a node that has nearly caught up',
    current: { number: 2, members: ['n1', 'n2'], holders: ['n1', 'n2'] },
    reports: { n1: { ...calm, ready: ['n3'] } },
    next: nodes,
  },
];

describe('the view manager', () => {
  it.each(cases)('$title', ({ current = all, gone = [], reports = {}, next }) => {
    const isAlive = (node: string): boolean => !gone.includes(node);
    const command = nextCommand(current, nodes, { isAlive, reports });
    const told = command?.kind === 'view' ? command.members : (command?.kind ?? null);
    expect(told).toEqual(next);
    // The register accepts every proposal.
    if (command !== undefined) expect(applyViewCommand(current, command)).not.toEqual(current);
  });
});

describe('the view register', () => {
  it.each([
    ['a view that is not the next', { kind: 'view', number: 4, members: ['n1'] }],
    ['a view without members', { kind: 'view', number: 3, members: [] }],
    ['a view whose primary is not up to date', { kind: 'view', number: 3, members: ['n3', 'n1'] }],
    ['a command for another view', { kind: 'settled', number: 1 }],
  ] as const)('ignores %s', (_, command) => {
    const current = { ...all, holders: ['n1', 'n2'] };
    expect(applyViewCommand(current, command)).toBe(current);
  });
});
