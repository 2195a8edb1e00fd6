import { expect, it } from 'vitest';
import { decide } from '../../../core/verdict/decision.ts';
import { type RoundFacts, decideRound, roundConditions } from './conditions.ts';
import { createCrash } from '../../../runner/testing/crashes.ts';

const facts: RoundFacts = {
  counts: { ok: 90, fail: 10, info: 0 },
  commonestError: 'BUSY',
  latencies: { read: { count: 50 }, write: { count: 40 } },
  shares: { read: 0.5, write: 0.5 },
  history: { valid: 'valid', reason: 'every value had been put', isLinearizable: false },
  crashes: [],
  serviceExits: [],
  logWarnings: [],
  logVerdicts: [],
  logGaps: [],
  missedFault: null,
};

const withoutEvidence: Readonly<Record<string, Partial<RoundFacts>>> = {
  'load-was-served': { counts: { ok: 0, fail: 3, info: 0 }, latencies: {} },
  'history-is-correct': { history: { valid: 'unknown', reason: 'not checked' } },
  'no-node-crashed': { crashes: [createCrash({ status: 'doubt' })] },
  'logs-show-no-bug': { logVerdicts: [{ checker: 'logs', valid: 'unknown', summary: 'no log' }] },
  'services-ran': {
    serviceExits: [
      { service: 'mail', code: 1, atNs: 5e8, isOptional: false, hasRestarted: false, log: [] },
    ],
  },
  'fault-was-injected': { missedFault: 'pause' },
  'logs-were-read': { logGaps: ['it was deleted'] },
  'every-kind-was-served': { latencies: { write: { count: 90 } } },
};

it('a round that meets every condition has the verdict of its history', () => {
  expect(decideRound(facts)).toEqual(facts.history);
});

it.each(roundConditions)('a round is unknown without the evidence for $id', ({ id }) => {
  const lacking = { ...facts, ...withoutEvidence[id] };
  expect(decide(roundConditions, lacking).unmet).toMatchObject([{ id }]);
  expect(decideRound(lacking).valid).toBe('unknown');
});

it.each(roundConditions)('a violation counts even without the evidence for $id', ({ id }) => {
  const history = { valid: 'invalid', reason: 'stale read' } as const;
  expect(decideRound({ ...facts, ...withoutEvidence[id], history })).toMatchObject(history);
});
