// Judges services in memory whose truth is known. Each case states its verdict, and its file in
// `testing/stories/` has all that the judge says about it, with the number of control runs that this took.
// @module-tag gate
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ApiScript } from '../../core/api/script.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Plan } from '../../core/run/run.ts';
import { expectStory } from '../../core/testing/expect-story.ts';
import type { Evidence } from '../../core/verdict/evidence.ts';
import { type Validity, getEvidence } from '../../core/verdict/verdict.ts';
import { identifyCause } from '../../diagnosis/bugs/identity.ts';
import { findCauses } from '../../diagnosis/causes.ts';
import { withScript } from '../../runner/shrink/plan-parts.ts';
import { counterWrites, createCounters } from '../testing/memory/counters.ts';
import { createRows } from '../testing/memory/rows.ts';
import {
  type Service,
  type ServiceOptions,
  type ServiceRun,
  runService,
} from '../testing/memory/run-service.ts';
import { createTickets } from '../testing/memory/tickets.ts';

type Case = readonly [name: string, expected: Validity, service: Service, options?: ServiceOptions];

const directory = join(import.meta.dirname, '../testing/stories');

function listScripts({ results }: ServiceRun): Extract<Evidence, { kind: 'script' }>[] {
  const judged = results.verdict.parts?.find(({ checker }) => checker === 'api');
  return (judged?.parts ?? (judged ? [judged] : []))
    .map((part) => getEvidence(part))
    .filter((evidence) => evidence.kind === 'script');
}

function tellStory(run: ServiceRun): string {
  const { results, controlRuns, suspicions } = run;
  const entries = (results.exercised?.obligations ?? []).filter(
    ({ kind }) => kind === 'request' || kind === 'declaration',
  );
  const untried = entries.filter(({ exercised }) => exercised === 0);
  const lines = [
    `${results.valid}: ${results.reason}`,
    ...suspicions.map((summary) => `suspected  ${summary}`),
    `controls   ${controlRuns}`,
    `tried      ${entries.flatMap(({ name, exercised }) => (exercised > 0 ? name : [])).join('; ')}`,
    ...untried.map(
      ({ name, isRequired, reason }) =>
        `${isRequired ? 'owed     ' : 'not tried'}  ${name}: ${reason}`,
    ),
    ...listScripts(run).flatMap(
      ({ rule, reproduction: { requests, commands = [], declaration, survived } }) => [
        '',
        `${rule}${survived === undefined ? '' : `, but not after ${survived.join(' or ')}`}`,
        ...[...requests, declaration, ...commands].map((line) => `  ${line}`),
      ],
    ),
  ];
  return `${lines.join('\n')}\n`;
}

function defineCases(cases: readonly Case[], defaults: ServiceOptions): void {
  it.for(cases)('%s is %s', async ([name, expected, service, options]) => {
    const run = await runService(service, { ...defaults, ...options });
    expectStory(tellStory(run), join(directory, `${name.replaceAll(/\W+/gu, '-')}.story`));
    // Saving drops the typed evidence, which is then derived from the details.
    const saved = { ...run, results: structuredClone(run.results) };
    expect(tellStory(saved)).toBe(tellStory(run));
    expect(run.results.valid, run.results.reason).toBe(expected);
  });
}

const restarts = { nemesis: 'kill:all', time: '12s' };
const races = { time: '8s', ops: 300 };
/** A run sends only some kinds of writes. With this seed, it deletes tickets too. */
const deletes = { seed: 3 };
const real = { world: 'local' } as const;
const failsFrom = (from: number) => ({ controls: { from, fate: 'fail' } }) as const;
const stopsAt = (from: number) => ({ controls: { from, fate: 'are-stopped' } }) as const;

const flag = createTickets(['forgets-flag']);
const recount = createTickets(['recounts']);
const lostUpdate = createCounters('loses-update', ['raise']);

describe('across a fault,', () => {
  defineCases(
    [
      ['a correct service', 'valid', createTickets([]), { nemesis: 'default' }],
      ['a correct service on real nodes', 'valid', createTickets([]), real],
      ['a lost field', 'invalid', flag],
      ['a lost field on real nodes', 'invalid', flag, real],
      [
        'a lost field that is declared',
        'valid',
        createTickets(['forgets-flag'], { ignore: ['urgent'] }),
      ],
      ['a lost field with its hash', 'invalid', createTickets(['forgets-flag', 'shows-digest'])],
      ['the loss of two fields', 'invalid', createTickets(['forgets-flag', 'forgets-title'])],
      [
        'a loss that needs a kill',
        'invalid',
        createTickets(['saves-late']),
        { nemesis: 'power:all' },
      ],
      [
        'that loss under graceful stops',
        'valid',
        createTickets(['saves-late']),
        { nemesis: 'stop:all' },
      ],
      [
        'a loss that needs a power loss',
        'invalid',
        createTickets(['never-syncs']),
        { nemesis: 'power:all' },
      ],
      [
        'a loss by chance on real nodes',
        'invalid',
        createTickets(['forgets-flag-by-chance']),
        real,
      ],
      [
        'a loss beside harmless races',
        'invalid',
        createTickets(['forgets-flag'], { accept: [] }),
        { ops: 300 },
      ],
      ['a lifetime that counts down', 'valid', createTickets(['expires'])],
      ['a renewed lifetime', 'invalid', createTickets(['expires', 'renews'])],
      ['a list that returns by itself', 'valid', createTickets(['warms-up'])],
      ['a token that time renews too', 'valid', createTickets(['rotates-token'])],
      ['a service that only fails after a restart', 'invalid', createTickets(['breaks'])],
      ['a request that shuts the service down', 'unknown', createTickets(['quits'])],
      ['a run without writes', 'unknown', createTickets(['forgets-flag'], { without: ['POST *'] })],
      ['a run whose reads show no write', 'unknown', createTickets(['hides-tickets'])],
      ['a loss whose controls fail', 'unknown', flag, failsFrom(1)],
      ['a loss whose later controls fail', 'unknown', flag, failsFrom(4)],
      ['a loss whose controls are stopped', 'unknown', flag, stopsAt(1)],
      ['an interrupted run with a loss', 'unknown', flag, { interruptMs: 100_000 }],
      ['an interrupted run', 'unknown', createTickets([]), { interruptMs: 1000 }],
    ],
    restarts,
  );
});

describe('across replicas,', () => {
  defineCases(
    [
      ['a cluster that agrees', 'valid', createTickets([])],
      ['a replica that lacks a field', 'invalid', createTickets(['replica-lacks-flag'])],
      ['such a replica on real nodes', 'invalid', createTickets(['replica-lacks-flag']), real],
    ],
    { ...restarts, nodes: 3 },
  );
});

describe('beside a twin without faults,', () => {
  const long = { time: '24s' };
  defineCases(
    [
      ['a counter that is set back', 'invalid', recount, deletes],
      ['such a counter on real nodes', 'invalid', recount, { ...deletes, ...real }],
      ['a write that is refused by chance', 'unknown', createTickets(['refuses-by-chance'])],
      ['an answer that a restart with data changes', 'invalid', createTickets(['reports-warmth'])],
      ['a twin that fails', 'unknown', createTickets([]), failsFrom(1)],
      ['a divergence whose controls fail', 'unknown', recount, { ...deletes, ...failsFrom(4) }],
      ['a sequence with gaps', 'valid', createRows('none'), long],
      ['a sequence with other gaps', 'valid', createRows('none'), { ...long, seed: 2 }],
      ['a refilled credit after a gap', 'invalid', createRows('refills'), long],
      ['a frozen row after a gap', 'invalid', createRows('freezes'), long],
      ['a reused number after a gap', 'invalid', createRows('reuses'), { time: '16s', seed: 4 }],
      ['a higher number that is no identifier', 'unknown', createRows('doubles'), long],
      [
        'that number if it is declared',
        'valid',
        createRows('doubles', { ignore: ['POST /notes charged'] }),
        long,
      ],
    ],
    restarts,
  );
});

describe('after a crash within a request,', () => {
  defineCases(
    [
      ['an atomic write', 'valid', createTickets([])],
      [
        'an atomic write under a power loss',
        'valid',
        createTickets([]),
        { nemesis: 'ambush:power' },
      ],
      ['a torn write', 'invalid', createTickets(['tears'])],
      [
        'a write that a power loss tears',
        'invalid',
        createTickets(['tears']),
        { nemesis: 'ambush:power', seed: 4 },
      ],
      ['a crash whose later controls fail', 'unknown', createTickets(['tears']), failsFrom(3)],
      ['a crash whose controls fail', 'unknown', createTickets(['tears']), failsFrom(1)],
    ],
    { ...restarts, nemesis: 'ambush:kill' },
  );
});

describe('in a race,', () => {
  const { create } = counterWrites;
  const accept = [`[${create}, ${create}] both succeeded`];
  defineCases(
    [
      ['an atomic service', 'valid', createCounters('none', ['raise', 'reset', 'remove'])],
      ['a lost update', 'invalid', lostUpdate],
      ['a lost update on real nodes', 'invalid', lostUpdate, real],
      ['a double creation', 'invalid', createCounters('creates-twice', [])],
      [
        'a double creation that is accepted',
        'valid',
        createCounters('creates-twice', [], { accept }),
      ],
      ['a double creation that may be unfinished', 'unknown', createCounters('defers', [])],
      ['an ignored condition', 'invalid', createCounters('ignores-condition', ['reset'])],
      ['a double creation on real nodes', 'invalid', createCounters('creates-twice', []), real],
      ['a deadlock', 'invalid', createCounters('deadlocks', ['remove'])],
      ['a crash', 'invalid', createCounters('crashes', ['remove'])],
      ['an error of the server', 'unknown', createCounters('fails', ['remove'])],
      ['damage that is repaired in time', 'valid', createCounters('repairs', ['raise'])],
      ['a state that the hold alone causes', 'valid', createCounters('measures', ['raise'])],
      ['a count that is wrong now and then', 'valid', createCounters('miscounts', ['raise'])],
      ['a race whose controls fail', 'unknown', lostUpdate, failsFrom(1)],
      ['a race whose controls are stopped', 'unknown', lostUpdate, stopsAt(1)],
    ],
    races,
  );

  it.for(['remove', 'raise'] as const)(
    'a hang of the request %s is one exact bug, which its pair identifies',
    async (write) => {
      const { results } = await runService(createCounters('deadlocks', [write]), races);
      const failure = `api: no answer in a race of ${counterWrites[write]} with itself`;
      const causes = findCauses({ history: historyOf([]), results })!;
      expect(causes.map(identifyCause)).toEqual([{ identity: { failure }, title: failure }]);
    },
  );
});

describe('the script of a violation', () => {
  it.for<[string, Service, fixed: Service, ServiceOptions]>([
    ['a lost field', flag, createTickets([]), restarts],
    ['a counter that is set back', recount, createTickets([]), { ...restarts, ...deletes }],
    ['a lost update', lostUpdate, createCounters('none', ['raise']), races],
  ])('shows %s again, and passes once that is fixed', async ([, broken, fixed, options]) => {
    const [found] = listScripts(await runService(broken, options));
    const changePlan = (plan: Plan): Plan =>
      withScript(plan, found!.script as unknown as ApiScript);
    const again = await runService(broken, { ...options, changePlan });
    expect(listScripts(again).map(({ rule }) => rule)).toEqual([found!.rule]);
    const { results } = await runService(fixed, { ...options, changePlan });
    expect(results.valid, results.reason).toBe('valid');
  });
});
