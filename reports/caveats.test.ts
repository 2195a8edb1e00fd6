import { describe, expect, it } from 'vitest';
import { isFaultEvent } from '../core/history/event.ts';
import { listRoles } from '../core/system/roles.ts';
import type { Run } from '../core/run/run.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { formatShrinkCommand, listCaveats } from './caveats.ts';
import { verdictSection } from './page/sections.ts';
import { sampleRun } from './testing/sample-run.ts';
import { formatWhole } from './document/verbose.ts';
import { createRunDocument } from './run-document.ts';
import { restoreEvidence } from '../commands/shared/readers/derive-evidence.ts';

const sample = sampleRun({ ops: 200, seconds: 30 });
const faults = [...sample.history.events()].filter(isFaultEvent);
const firstFaultNs = Math.min(...faults.map(({ timeNs }) => timeNs));
const firstKillNs = faults.find(({ fault }) => fault === 'kill')?.timeNs ?? NaN;

const baseline: Verdict = { checker: 'baseline', valid: 'valid', summary: '' };
const recovery = (restarted: boolean): Verdict => ({
  checker: 'recovery',
  valid: 'valid',
  summary: '',
  details: { restarted },
});

/** A run of a custom system whose violation becomes visible at `atNs`. */
function createRun(atNs: number, parts: readonly Verdict[], checker = 'leaders'): Run {
  const summary = 'two leaders in term 3';
  const violation = restoreEvidence({
    checker,
    valid: 'invalid',
    summary,
    details: { witness: { atNs } },
  });
  const verdict: Verdict = {
    checker: 'run',
    valid: 'invalid',
    summary,
    parts: [violation, ...parts],
  };
  return {
    ...sample,
    plan: { ...sample.plan, systemFile: { path: 'kv.system.ts', sha256: '0' } },
    results: { ...sample.results, valid: 'invalid', reason: summary, verdict },
  };
}

describe('caveats of an invalid run', () => {
  it('mention in-memory nodes only if a kill preceded the violation', () => {
    const parts = [baseline, recovery(false)];
    expect(listCaveats(createRun(firstKillNs + 1, parts))).toEqual([
      expect.stringContaining('--nemesis partition'),
    ]);
    expect(listCaveats(createRun(firstKillNs - 1, parts))).toEqual([]);
    expect(listCaveats(createRun(firstKillNs + 1, [baseline, recovery(true)]))).toEqual([]);
  });

  it('do not excuse the kill of a stateless replica', () => {
    const run = createRun(firstKillNs + 1, [baseline, recovery(false)]);
    const roles = listRoles(run.plan).map((role) => ({ ...role, kind: 'replicas' as const }));
    expect(listCaveats({ ...run, plan: { ...run.plan, roles } })).toEqual([]);
  });

  it('mention a missing baseline only if no fault preceded the violation', () => {
    expect(listCaveats(createRun(firstFaultNs - 1, []))).toEqual([
      expect.stringContaining('no baseline'),
    ]);
    expect(listCaveats(createRun(firstFaultNs + 1, []))).toEqual([]);
    expect(listCaveats(createRun(firstFaultNs - 1, [baseline]))).toEqual([]);
  });

  it('do not blame the client for a failure that the program has logged', () => {
    for (const checker of ['log-patterns', 'detectors'])
      expect(listCaveats(createRun(firstFaultNs - 1, [], checker))).toEqual([]);
  });

  it('appear in the terminal and in the report', () => {
    const run = createRun(firstFaultNs - 1, []);
    expect(formatWhole(createRunDocument(run))).toContain('had no baseline');
    expect(verdictSection(run).markup).toContain('had no baseline');
  });
});

it('only a violation without a reproduction is worth shrinking', () => {
  const run = createRun(firstKillNs + 1, []);
  expect(formatShrinkCommand(run)).toContain('dtest shrink');
  const causes = [{ violation: { id: '1.0' }, reproduction: { requests: [] } }] as never;
  expect(formatShrinkCommand({ ...run, results: { ...run.results, causes } })).toBeNull();
});
