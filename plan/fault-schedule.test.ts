import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type FaultEvent, isFaultEvent } from '../core/history/event.ts';
import type { Plan } from '../core/run/run.ts';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { createExplicitPlan } from '../runner/schedule/explicit-plan.ts';
import { type PlanChoices, planBundled } from '../commands/testing/plans.ts';
import { readFaultSchedule } from './fault-schedule.ts';
import { simulate } from '../commands/shared/evaluate/simulate.ts';

const directory = createSuiteDirectory();

const fileWith = (text: string, name = 'faults.json'): string => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};

const planned = async (faults: unknown, choices: PlanChoices = {}): Promise<Plan> => {
  const text = typeof faults === 'string' ? faults : JSON.stringify(faults);
  const schedule = await readFaultSchedule(fileWith(text));
  return planBundled({ time: '20s', rate: 20, seed: 1, ...choices, schedule });
};

const listInjections = async (plan: Plan): Promise<readonly FaultEvent[]> => {
  const { history } = (await simulate(plan)).execution;
  return [...history.events()].filter(isFaultEvent);
};

const aboutOf = ({ value }: FaultEvent): { summary: string; targets: readonly string[] } =>
  value as unknown as { summary: string; targets: readonly string[] };

describe('a fault schedule', () => {
  it('targets exactly the named nodes, at the given time and for the given duration', async () => {
    const plan = await planned([
      { fault: 'partition', nodes: ['n1', 'n4'], at: '8s', for: '2s' },
      { fault: 'kill', nodes: ['n1', 'n2', 'n3'], at: '2s', for: '3s' },
    ]);
    const events = await listInjections(plan);
    const found = events
      .filter(({ phase }) => phase === 'begin' || phase === 'heal')
      .map((event) => [event.phase, event.timeNs / 1e9, ...aboutOf(event).targets]);
    expect(found).toEqual([
      ['begin', 2, 'n1', 'n2', 'n3'],
      ['heal', 5, 'n1', 'n2', 'n3'],
      ['begin', 8, 'n1', 'n4'],
      ['heal', 10, 'n1', 'n4'],
    ]);
  });

  it('can wait for elections, and a repeated run injects at the same time', async () => {
    const plan = await planned([
      { fault: 'pause:one', afterElections: 2, for: '1s' },
      { fault: 'kill:leader', at: '1s', for: '4s' },
      { fault: 'kill:leader', at: '7s', for: '4s' },
    ]);
    const { execution } = await simulate(plan);
    const begun = [...execution.history.events()].filter(
      (event) => isFaultEvent(event) && event.phase === 'begin',
    );
    expect(begun.map((event) => 'fault' in event && event.fault)).toEqual([
      'kill',
      'kill',
      'pause',
    ]);
    const again = createExplicitPlan({ ...execution, plan }).plan.faults.find(
      ({ kind }) => kind === 'pause',
    );
    expect(again).toMatchObject({ atMs: begun[2]!.timeNs / 1e6 });
    expect(again).not.toHaveProperty('afterElections');
  });

  it('reports a fault as not injected if its elections never happened', async () => {
    const [event] = await listInjections(await planned([{ fault: 'kill', afterElections: 3 }]));
    expect(event).toMatchObject({ phase: 'failed' });
    expect(JSON.stringify(event?.value)).toContain('there were not 3 elections');
  });

  it('chooses unspecified values from the seed', async () => {
    const random = [{ fault: 'kill,pause', every: '2s', at: '4s', until: '16s' }];
    const { faults, nemesis } = await planned(random);
    expect(faults.length).toBeGreaterThan(2);
    expect(nemesis).toEqual(['kill', 'pause']);
    for (const { atMs } of faults) expect(atMs > 4000 && atMs < 16_000).toBe(true);
    expect((await planned(random)).faults).toEqual(faults);
    expect((await planned(random, { seed: 2 })).faults).not.toEqual(faults);
  });

  it('may be a module, or start with a byte order mark', async () => {
    const faults = [{ fault: 'kill' }];
    const module = fileWith(`export default ${JSON.stringify(faults)};`, 'faults.ts');
    expect(await readFaultSchedule(module)).toEqual({ path: module, faults });
    const marked = fileWith(`\uFEFF${JSON.stringify(faults)}`, 'Faults.Json');
    expect(await readFaultSchedule(marked)).toEqual({ path: marked, faults });
  });

  it.each<[string, unknown, string, PlanChoices?]>([
    ['an object', { faults: [] }, 'expected an array of faults, such as [{'],
    ['no fault at all', [], 'got an empty one'],
    ['a comma too many', '[{ "fault": "kill" },]', 'expected JSON in'],
    ['a string for an entry', ['kill'], 'fault 1: expected an object, got "kill"'],
    ['a misspelled field', [{ fault: 'kill', form: '3s' }], 'did you mean "for"?'],
    ['no kind', [{ at: '3s' }], 'expected "fault", such as "kill", got none'],
    ['a misspelled kind', [{ fault: 'kil' }], 'did you mean "kill"?'],
    ['an unknown shape', [{ fault: 'kill:most' }], 'expected a variant of kill'],
    ['an unknown intensity', [{ fault: 'disk', intensity: 9 }], 'one of low, medium, high'],
    ['a file to kill', [{ fault: 'kill', file: 'wal/*' }], 'only with the fault "corrupt"'],
    ['none', [{ fault: 'none' }], 'expected a fault, got none'],
    ['a time without a unit', [{ fault: 'kill', at: 5 }], '"at" to be a string with a unit'],
    ['an unknown unit', [{ fault: 'kill', for: '5 sec' }], 'expected a duration for "for"'],
    ['a time after the end', [{ fault: 'kill', at: '20s' }], 'before the run ends after 20s'],
    ['an end without repetition', [{ fault: 'kill', until: '9s' }], '"until" goes with "every"'],
    ['no time for it', [{ fault: 'kill', every: '9s', until: '1s' }], 'expected time for a fault'],
    ['one node as a string', [{ fault: 'kill', nodes: 'n1' }], 'an array of nodes, such as'],
    ['an unknown node', [{ fault: 'kill', nodes: ['n6'] }], 'expected a node (n1, n2,'],
    ['a leader by name', [{ fault: 'kill:leader', nodes: ['n1'] }], 'cannot target n1'],
    ['a world without it', [{ fault: 'limit' }], 'fault 1: the fault "limit" needs --world'],
    [
      'elections in a leaderless system',
      [{ fault: 'kill', afterElections: 1 }],
      'the system has no leader',
      { system: 'balancer' },
    ],
    [
      'a majority that has to work',
      [{ fault: 'kill', nodes: ['n1', 'n2', 'n3'] }],
      'expected a minority',
      { mode: 'liveness' },
    ],
  ])('rejects %s', async (_, faults, message, choices) => {
    await expect(planned(faults, choices)).rejects.toThrow(message);
  });

  it('rejects a missing file or an unknown extension', async () => {
    await expect(readFaultSchedule(join(directory, 'none.json'))).rejects.toThrow('no such file');
    await expect(readFaultSchedule('faults.yaml')).rejects.toThrow('.json, .ts or .js');
  });
});
