// Decides where a history is checked. Starting a subprocess takes longer than checking a small history,
// but only a subprocess can be stopped in every phase and may run out of memory.
import { getHeapStatistics } from 'node:v8';
import { Script, createContext } from 'node:vm';
import { isTimeout } from '../../checkers/work.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { isModelFile } from '../../plan/registry/load-model.ts';
import type { CheckProcess } from './check-process.ts';
import {
  type CheckSettings,
  type CheckedFile,
  type CheckCallbacks,
  checkSource,
  openSourceHistory,
} from './check-source.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';
import { type CheckStep, describeStop, unknown } from '../../histories/check/check-request.ts';
import { describeOutOfMemory } from './out-of-memory.ts';

/**
 * The history of a default run is smaller, and a subprocess would add a third to its time. No step of
 * reading or checking a file of this size blocks for more than seconds, except finding its evidence.
 */
const maxInProcessBytes = 16_000_000;
/** A stream creates much garbage, which the heap of the subprocess holds in less time and memory. */
const maxInProcessStreamBytes = 2_000_000;
const maxInProcessEvidenceMs = 600;
/** A smaller file has too few operations for several keys with costly evidence. */
const minSlowEvidenceBytes = 16_000;
/** The search of even a small history may need this much memory. */
const minInProcessHeapBytes = 1.5e9;
const isHeapSmall = getHeapStatistics().heap_size_limit < minInProcessHeapBytes;

/**
 * Returns whether even small files must be checked in the subprocess, because of a time limit, a
 * model file or a small heap. Returns false for settings that cannot be sent there.
 */
export function alwaysNeedsSubprocess(settings: CheckSettings): boolean {
  const { model, budget } = settings;
  if (typeof model === 'object' || hasFunctions(settings)) return false;
  return (
    budget.timeoutMs !== undefined || (model !== undefined && isModelFile(model)) || isHeapSmall
  );
}

/** Whether the caller passed a model object or a mapping function, which exist only in this process. */
export function hasFunctions({ model, mappingFunction }: CheckSettings): boolean {
  return typeof model === 'object' || typeof mappingFunction === 'function';
}

/**
 * Checks one history: in this process if it is small and quick to check, and otherwise in
 * `subprocess`, so that this process stays responsive.
 */
export async function checkResponsively(
  source: PlainSource,
  settings: CheckSettings,
  callbacks: CheckCallbacks,
  subprocess: CheckProcess,
): Promise<CheckedFile> {
  if (hasFunctions(settings)) return checkSource(source, settings, callbacks);
  const maxBytes = settings.options.stream ? maxInProcessStreamBytes : maxInProcessBytes;
  if (source.bytes <= maxBytes && !alwaysNeedsSubprocess(settings)) {
    try {
      const onVerdict = source.bytes < minSlowEvidenceBytes ? undefined : findEvidenceQuickly;
      return await checkSource(source, settings, { ...callbacks, onVerdict });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    }
  }
  return checkInSubprocess(source, settings, callbacks, subprocess);
}

let evidenceRunner:
  | { readonly script: Script; readonly context: { verdict?: Verdict } }
  | undefined;

/** Evidence is computed synchronously on first access. Only `node:vm` can put a time limit on that. */
function findEvidenceQuickly(verdict: Verdict): void {
  if (verdict.valid !== 'invalid') return;
  evidenceRunner ??= { script: new Script('verdict.summary'), context: createContext({}) };
  const { script, context } = evidenceRunner;
  context.verdict = verdict;
  script.runInContext(context, { timeout: maxInProcessEvidenceMs });
  delete context.verdict;
}

async function checkInSubprocess(
  source: PlainSource,
  settings: CheckSettings,
  { signal, onProgress }: CheckCallbacks,
  subprocess: CheckProcess,
): Promise<CheckedFile> {
  const startMs = performance.now();
  let lastStep = null as CheckStep | null;
  const callbacks: CheckCallbacks = {
    signal,
    onProgress: (step) => {
      lastStep = step;
      onProgress(step);
    },
  };
  let outcome = await subprocess.run({ kind: 'check', source, settings }, callbacks);
  if (typeof outcome !== 'string') return outcome.result;
  if (outcome === 'out-of-memory') {
    outcome = await subprocess.run({ kind: 'retry', source, settings }, callbacks);
  }
  const tookMs = Math.round(performance.now() - startMs);
  if (typeof outcome !== 'string') return { ...outcome.result, tookMs };
  const { format } = await openSourceHistory(source, settings, { model: undefined });
  const stopped = createStoppedResult(source.name, settings, signal, lastStep);
  if (outcome === 'stopped') return { ...stopped, format, tookMs };
  const verdict = unknown(describeOutOfMemory('this history'));
  return { ...stopped, format, tookMs, verdict, stoppedBy: 'memory' };
}

/** The result for a file whose check was stopped before a checker could report anything. */
export function createStoppedResult(
  file: string,
  { budget }: CheckSettings,
  signal: AbortSignal,
  lastStep: CheckStep | null,
): CheckedFile {
  const phase = lastStep?.phase === 'judging' ? 'checking' : 'reading';
  return {
    file,
    format: 'unknown',
    checkers: [],
    model: null,
    guessed: false,
    operations: lastStep?.operations ?? 0,
    tookMs: 0,
    verdict: unknown(`${describeStop(signal, budget)} while ${phase}`),
    notes: [],
    stoppedBy: isTimeout(signal) ? 'timeout' : 'signal',
  };
}
