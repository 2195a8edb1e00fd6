// What a run owes and has tried, given its faults: the entries of `ineffective-faults.ts` and `untried.ts`.
import { describe, expect, it } from 'vitest';
import type { FaultEffect, Plan, PlannedFault } from '../../core/run/run.ts';
import type { Role } from '../../core/system/roles.ts';
import type { RecordEntry } from '../../core/verdict/obligations.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { parseWindow, withoutEffect } from '../testing/circumstances.ts';
import { calmPlan, nemeses } from '../testing/finished-run.ts';
import { type FaultFacts, listFaultEvidence } from './ineffective-faults.ts';
import { type UntriedFacts, listUntried } from './untried.ts';

/** `hit` had an effect, `idle` had none, `failed` could not be injected, and `late` never began. */
type Fate = 'hit' | 'idle' | 'failed' | 'late';

interface Setting {
  /** The faults of `--nemesis`. */
  readonly named: string;
  /** Each is `NAME FATE`, and targets n1. */
  readonly faults: readonly string[];
  /** The faults that the user has asked for. Default: none. */
  readonly asked?: string;
  readonly plan?: Partial<Plan>;
  /** Applies to each planned fault. */
  readonly planned?: Partial<PlannedFault>;
  readonly window?: Partial<FaultWindow>;
}

function createFacts({ named, faults, asked = '', plan, planned, window }: Setting) {
  const all = faults.map((text, faultId) => {
    const [name, fate] = text.split(' ') as [string, Fate];
    const injected = parseWindow(`${name} n1 ${faultId}`, { faultId, ...window });
    return {
      fate,
      window: fate === 'failed' ? withoutEffect({ ...injected, error: 'no tc' }) : injected,
    };
  });
  const select = (...fates: readonly Fate[]): FaultWindow[] =>
    all.flatMap((each) => (fates.includes(each.fate) ? each.window : []));
  const nemesis = named.split(',');
  const effects = [...new Set(nemesis.map((name) => name.split(':')[0]!))].map(
    (fault): FaultEffect => {
      const count = (...fates: readonly Fate[]): number =>
        select(...fates).filter((each) => each.fault === fault).length;
      const counts = {
        injected: count('hit', 'idle'),
        failed: count('failed'),
        effective: count('hit'),
      };
      return { fault, ...counts, effects: {}, ...(counts.failed > 0 && { whyNoEffect: 'no tc' }) };
    },
  );
  const plannedFaults = all.map(({ window: { fault, variant = 'one' } }) => ({
    kind: fault,
    variant,
    draw: 0,
    atMs: 0,
    durationMs: 1,
    ...planned,
  }));
  return {
    plan: { ...calmPlan, nemesis, faults: plannedFaults, ...plan },
    windows: select('hit', 'idle', 'failed'),
    assessment: { faults: effects, effective: select('hit') },
    nemeses,
    asked: asked
      .split(',')
      .filter(Boolean)
      .map((name) => ({ kind: 'fault', name, isRequired: true }) as const),
  };
}

/** Returns `NAME` for what was exercised, and otherwise `NAME: REASON`, with a `!` if the run owes it. */
function formatEntry({ name, exercised, isRequired, reason }: RecordEntry): string {
  return exercised > 0 ? name : `${isRequired ? '!' : ''}${name}: ${reason?.split(/[;,]/u)[0]}`;
}

describe('the entries for faults', () => {
  const mixed = { named: 'kill,partition', faults: ['kill hit', 'partition idle'] };
  const isIdle = 'partition: injected without effect';
  const standbys = { areLinksIdle: true, standbyRoles: [{}] } as unknown as FaultFacts['execution'];

  it.each<[string, string[], Setting, FaultFacts['execution']?]>([
    ['default faults are all owed', ['kill', `!${isIdle}`], mixed],
    ['one of the chosen faults is enough', ['kill', isIdle], { ...mixed, asked: 'kill,partition' }],
    [
      'a fault beside the default ones changes nothing',
      ['kill', `!${isIdle}`],
      { ...mixed, asked: 'kill' },
    ],
    ['one is enough in the simulator', ['kill', isIdle], { ...mixed, plan: { world: 'sim' } }],
    [
      'none is not enough there',
      [`!${isIdle}`],
      { named: 'partition', faults: ['partition idle'], plan: { world: 'sim' } },
    ],
    ['standbys without traffic need no partition', ['kill', isIdle], mixed, standbys],
    [
      'standbys with traffic do',
      ['kill', `!${isIdle}`],
      mixed,
      { ...standbys, areLinksIdle: false },
    ],
    ['other nodes without traffic do', ['kill', `!${isIdle}`], mixed, { areLinksIdle: true }],
    [
      'standbys need some fault',
      [`!${isIdle}`],
      { named: 'partition', faults: ['partition idle'] },
      standbys,
    ],
    [
      'standbys need their other faults',
      ['kill', '!pause: injected without effect'],
      { named: 'kill,pause', faults: ['kill hit', 'pause idle'] },
      standbys,
    ],
    [
      'a kind without a turn is not owed',
      ['kill', 'pause: never scheduled'],
      { named: 'kill,pause', faults: ['kill hit'] },
    ],
    [
      'a kind whose turn did not come is owed',
      ['!kill: the run ended first'],
      { named: 'kill', faults: ['kill late'] },
    ],
    ['a failed injection is owed', ['!kill: no tc'], { named: 'kill', faults: ['kill failed'] }],
    [
      'a schedule reports it by itself',
      ['kill: no tc'],
      { named: 'kill', faults: ['kill failed'], planned: { isScheduled: true } },
    ],
    [
      'but not a fault that it has injected',
      ['!kill: injected without effect'],
      { named: 'kill', faults: ['kill failed', 'kill idle'], planned: { isScheduled: true } },
    ],
    [
      'each variant has its own',
      ['kill', 'kill:one', 'kill:all: injected without effect', 'kill:majority: never injected'],
      {
        named: 'kill:one,kill:all,kill:majority',
        faults: ['kill:one hit', 'kill:all idle', 'kill:majority failed'],
      },
    ],
    [
      'a variant of another kind does not count',
      ['kill', 'kill:one', 'kill:all: never injected', 'stop', 'stop:all'],
      { named: 'kill:one,kill:all,stop:all', faults: ['kill:one hit', 'stop:all hit'] },
    ],
    [
      'a variant without a leader says so',
      ['kill', 'kill:leader: no leader was known when it was due'],
      { named: 'kill:leader', faults: ['kill:one hit'], planned: { variant: 'leader' } },
    ],
    [
      'one that was not due does not',
      ['kill', 'kill:leader: never injected'],
      { named: 'kill:leader', faults: ['kill:one hit'] },
    ],
    [
      'an asked variant stands for its kind',
      ['kill:all: injected without effect'],
      { named: 'kill:all', faults: ['kill:all idle'], asked: 'kill:all' },
    ],
    [
      'unless the kind was asked for too',
      ['!kill: injected without effect', 'kill:all: injected without effect'],
      { named: 'kill,kill:all', faults: ['kill:all idle'], asked: 'kill,kill:all' },
    ],
    [
      'a role that was hit has one',
      ['kill', 'kill:db'],
      { named: 'kill:db,kill:web', faults: ['kill:one hit'], planned: { role: 'db' } },
    ],
    [
      'a role that was missed has one if it was asked for',
      ['kill', 'kill:web: never injected'],
      { named: 'kill:web', faults: ['kill:one hit'], asked: 'kill:web', planned: { role: 'db' } },
    ],
  ])('%s', (_, expected, setting, execution = {}) => {
    expect(listFaultEvidence({ ...createFacts(setting), execution }).map(formatEntry)).toEqual(
      expected,
    );
  });

  it.each<[RegExp, Setting, FaultFacts['execution']?]>([
    [
      /was injected once, but never had any effect$/,
      { named: 'kill', faults: ['kill idle'] },
      { areLinksIdle: true },
    ],
    [
      /was injected 2 times, but never had any effect$/,
      { named: 'partition', faults: ['partition idle', 'partition idle'] },
    ],
    [
      /never had any effect; \w/,
      { named: 'partition', faults: ['partition idle'] },
      { areLinksIdle: true },
    ],
    [
      /was never applied: no tc$/,
      { named: 'kill', faults: ['kill failed'], plan: { operations: [] } },
    ],
    [/^the replayed run never injected/, { named: 'kill', faults: [], plan: { operations: [] } }],
    [/was never scheduled/, { named: 'kill', faults: [] }],
  ])('explain a fault without effect as %s', (expected, setting, execution = {}) => {
    expect(listFaultEvidence({ ...createFacts(setting), execution })[0]?.explanation).toMatch(
      expected,
    );
  });
});

describe('the situations that were not tried', () => {
  const kill = { named: 'kill', faults: ['kill:one hit'] };
  const partition = { named: 'partition', faults: ['partition hit'] };
  const role = { nodeNames: [], dependsOn: [], hasClients: true, hasFaults: true };
  const createRoles = (web: Partial<Role> = {}): Role[] => [
    { ...role, name: 'db', kind: 'quorum', nodes: ['n1'] },
    { ...role, name: 'web', kind: 'replicas', nodes: ['n2'], ...web },
  ];
  const roles = { roles: createRoles() };
  const missedWeb = 'faults on the role web: no effective fault targeted it';
  const observe = (failovers: number, leader = 'n1'): Partial<UntriedFacts> => ({
    failovers: { failovers, failoverEvidence: 'leader-reports', listLeadersAt: () => [leader] },
  });
  const recover = (valid: 'valid' | 'unknown', restarted: boolean): Partial<UntriedFacts> => ({
    recovery: { checker: 'recovery', valid, summary: '', details: { restarted } },
  });
  const noTakeover = { window: { failover: { to: null, afterMs: 4000 } } };

  it.each<[string, string[], Setting, Partial<UntriedFacts>?]>([
    ['a complete run', [], kill],
    [
      'a single node',
      ['replication: the cluster has a single node'],
      { ...kill, plan: { nodes: 1 } },
    ],
    [
      'some failed injections',
      ['1 of 2 kill faults: no tc'],
      { named: 'kill', faults: ['kill hit', 'kill failed'] },
    ],
    ['only failed injections', [], { named: 'kill', faults: ['kill failed'] }],
    [
      'a serial fault that never began',
      ['1 of 2 planned faults: they never began'],
      { named: 'kill', faults: ['kill hit', 'kill late'], planned: { isSerial: true } },
    ],
    ['another such fault', [], { named: 'kill', faults: ['kill hit', 'kill late'] }],
    ['a role that no fault hit', [missedWeb], { ...kill, plan: roles, planned: { role: 'web' } }],
    [
      'a role whose own round missed it',
      [`!${missedWeb}`],
      { ...kill, plan: roles, planned: { role: 'web', isSerial: true } },
    ],
    [
      'a role without a round',
      [missedWeb],
      { ...kill, plan: roles, planned: { role: 'db', isSerial: true } },
    ],
    [
      'a role that is spared',
      ['faults on the role web: it has `faults: false`'],
      { ...kill, plan: { roles: createRoles({ hasFaults: false }) } },
    ],
    [
      'roles that an ambush hit',
      [],
      {
        ...kill,
        plan: roles,
        window: { targets: [], ambushedNodes: ['n1'], cut: [{ from: 'n1', to: 'n2' }] },
      },
    ],
    [
      'roles that a kill of all nodes hit',
      [],
      { named: 'kill', faults: ['kill:all hit'], plan: roles, window: { targets: ['n1', 'n2'] } },
    ],
    [
      'a role that only the final restart hit',
      [missedWeb.replace('web', 'db'), missedWeb],
      { named: 'kill', faults: ['kill:all hit'], plan: { ...roles, fullRestart: true } },
    ],
    [
      'a role that other faults hit beside that',
      [],
      {
        named: 'kill,stop',
        faults: ['stop:all hit'],
        plan: { ...roles, fullRestart: true },
        window: { targets: ['n1', 'n2'] },
      },
    ],
    [
      'a role that another kill hit beside that',
      [missedWeb],
      { ...kill, plan: { ...roles, fullRestart: true } },
    ],
    ['no restart', ['restart: no node was restarted'], kill, { mayHaveRestarted: false }],
    [
      'a final restart that was left out',
      ['final restart of all nodes: they wrote nothing to their data directories'],
      kill,
      recover('valid', false),
    ],
    [
      'one that would erase pods',
      ['!final restart of all nodes: it would erase the volumes of some pods'],
      { ...kill, plan: { world: 'kubernetes' } },
      recover('valid', false),
    ],
    ['one that took place', [], kill, recover('valid', true)],
    ['one after a failed recovery', [], kill, recover('unknown', false)],
    [
      'one of replicas',
      [],
      { ...kill, plan: { roles: createRoles({ nodes: ['n1'] }).slice(1) } },
      recover('valid', false),
    ],
    ['no failover', ['failover: no other node took over'], kill, observe(0)],
    ['no failover without a leader', [], kill, { ...observe(0), hasNoLeader: true }],
    [
      'no sign of a leader',
      ['failover: not observable: no `leader` is reported'],
      kill,
      { failovers: { failovers: 0, listLeadersAt: () => [] } },
    ],
    ['a partition of the leader', [], partition],
    [
      'a partition of a follower',
      ['isolating the leader: no partition cut it off'],
      partition,
      observe(1, 'n2'),
    ],
    [
      'an isolation without a takeover',
      ['forced failover: no other node took over within 4 s'],
      { ...partition, ...noTakeover },
      observe(0),
    ],
    [
      'one with a silent takeover',
      ['forced failover: no new leader acknowledged a write within 4 s'],
      { ...partition, ...noTakeover },
    ],
    [
      'one with a takeover',
      [],
      { ...partition, window: { failover: { to: 'n2', afterMs: 4000 } } },
    ],
  ])('of %s are %j', (_, expected, setting, changes) => {
    const usual = { ...observe(1), mayHaveRestarted: true, hasNoLeader: false } as UntriedFacts;
    expect(listUntried({ ...usual, ...createFacts(setting), ...changes }).map(formatEntry)).toEqual(
      expected,
    );
  });
});
