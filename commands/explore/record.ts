// An exploration's record of obligations. Its scenarios together must inject each fault that the user named.
import type { ScenarioResult } from '../../core/run/exploration.ts';
import { decide } from '../../core/verdict/decision.ts';
import { type RecordEntry, oblige, requireRecord } from '../../core/verdict/obligations.ts';
import { parsePin } from './cases.ts';
import { resolveFault } from './faults.ts';

/** `named` is the value of `--faults`. The group `default` has faults that no statement may admit. */
export function recordNamedFaults(
  named: readonly string[],
  results: readonly ScenarioResult[],
): RecordEntry[] {
  const injected = results
    .flatMap(({ cases }) => cases)
    .filter(({ pin, result }) => pin !== '' && (result === 'passed' || result === 'failed'))
    .flatMap(({ pin }) => parsePin(pin))
    .flatMap(({ faults }) => faults.map(({ kind }) => kind.name));
  return [...new Set(named.map(resolveFault))]
    .filter((name) => name !== 'default' && name !== 'none')
    .map((name) => ({
      ...oblige(
        'fault',
        name,
        'no conclusive case injected it; raise --time, or remove it from --faults',
      ),
      exercised: injected.filter((each) => each === name).length,
    }));
}

/** Makes a pass `UNKNOWN` if a required entry is open. A failure may have ended the search before it was due. */
export function applyRecord(
  results: readonly ScenarioResult[],
  obligations: readonly RecordEntry[],
): readonly ScenarioResult[] {
  const { valid, unmet } = decide([requireRecord('everything-was-tried', ['fault'])], {
    obligations,
  });
  const reason = unmet[0]?.reason;
  if (reason === undefined || results.some((each) => each.valid !== 'valid')) return results;
  return results.map((each) => ({ ...each, valid, reason }));
}
