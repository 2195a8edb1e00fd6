import { join } from 'node:path';
import { type StateSummary, summarizeFields } from '../../core/protocol/state-summary.ts';
import { getRoleInfo } from '../../core/protocol/protocol.ts';
import type { Run } from '../../core/run/run.ts';
import { defaultOf } from '../../core/options/settings.ts';
import type { System } from '../../core/system/system.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { nemeses } from '../../nemesis/index.ts';
import { explain } from '../../reports/explanation/explain.ts';
import type { Explanation } from '../../reports/explanation/explanation.ts';
import { describeRole } from '../../diagnosis/roles.ts';
import { type Scene, createScene } from '../../diagnosis/scene.ts';
import type { RunTrace } from '../../diagnosis/trace.ts';
import { historyFile } from '../../results/run-directory.ts';
import { encodeAppended, encodeKey } from '../../systems/json-bytes.ts';
import { readNodeLogs } from '../../histories/check/run-logs.ts';
import { type Parts, getNemeses, loadParts } from '../registry/parts.ts';
import { simulate } from '../evaluate/simulate.ts';
import { isSameHistory } from './trace-messages.ts';
import { createTraceRecorder } from './trace-recorder.ts';

export interface ExplainOptions {
  /** If false, the run's system is not loaded. */
  readonly canSimulate?: boolean;
}

/**
 * Explains the witness of an invalid run; null for other runs. A simulated run is repeated with
 * every step traced. For other runs, or if the seed no longer
 * produces this history, only the saved records are used.
 */
export async function explainRun(
  run: Run,
  { canSimulate = true }: ExplainOptions = {},
): Promise<Explanation | null> {
  const { plan, path } = run;
  const scene = createScene(run);
  if (scene === null) return null;
  const isProtocol = getNodeKind(plan) === 'protocol';
  // A user's system file is code, which is not loaded only to list its settings.
  const mayLoad = canSimulate && (isProtocol || plan.systemFile === undefined);
  const parts = mayLoad ? await loadParts(plan).catch(() => null) : null;
  const records = {
    ...run,
    nemeses: new Map(Object.entries(parts === null ? nemeses : getNemeses(parts.system))),
    settings: parts === null ? [] : listChangedSettings(run, parts.system),
  };
  if (!isProtocol) return explain({ ...records, logs: [...readNodeLogs(join(path, historyFile))] });
  if (parts === null) return explain(records);
  const trace = await traceSimulation(run, parts, scene);
  const { invariants = [], behaviorInvariants = [] } = parts.system.simulation ?? {};
  const { violation } = scene;
  const rule = [...invariants, ...behaviorInvariants].find(
    ({ name }) => violation.kind === 'invariant' && name === violation.brokenInvariant.invariant,
  );
  return explain({ ...records, ...(trace && { trace }), ...(rule && { rule: rule.summary }) });
}

async function traceSimulation(
  { plan, history }: Run,
  parts: Parts,
  scene: Scene,
): Promise<RunTrace | null> {
  const { simulation } = parts.system;
  const protocol = simulation?.createProtocol?.(plan.settings);
  if (protocol === undefined) return null;
  const keys = scene.focus.keys.map(encodeKey);
  const elements = scene.followed.filter(({ isElement }) => isElement);
  const summarizeState = simulation?.summarizeState ?? summarizeFields;
  const summarize = (state: unknown): StateSummary | null => {
    const summary = summarizeState(state as never, keys);
    if (summary === null) return null;
    const { role: _, ...held } = summary;
    // A summary shortens a long list, so each followed element gets a separate field.
    const copies = elements.flatMap(({ key, value }) => {
      const { stored = '' } = simulation?.readKey?.(state as never, encodeKey(key)) ?? {};
      const count = `\n${stored}`
        .split(`\n${encodeAppended(value).trimEnd()}`)
        .slice(1)
        .filter((rest) => rest === '' || rest.startsWith('\n')).length;
      return count === 0
        ? []
        : [
            [
              `key ${key}, element ${JSON.stringify(value)}`,
              count === 1 ? 'stored' : `stored ${count} times`,
            ] as const,
          ];
    });
    const others = Object.entries(held).filter(
      ([name]) => !elements.some(({ key }) => name.endsWith(`key ${key}`)),
    );
    return {
      role: describeRole(getRoleInfo(protocol, state)),
      ...Object.fromEntries([...copies, ...others]),
    };
  };
  const recorder = createTraceRecorder(scene, summarize);
  const { execution } = await simulate(plan, { parts, trace: recorder.trace });
  return isSameHistory(execution.history, history) ? recorder.finish() : null;
}

/** The settings that differ from their defaults. A planted bug is reported separately. */
function listChangedSettings({ plan: { settings } }: Run, system: System): readonly string[] {
  return system.settings.flatMap((spec) => {
    const value = settings[spec.name];
    const isDefault = value === undefined || value === defaultOf(spec, settings);
    return isDefault || spec.name === 'bug' ? [] : `${spec.name}=${value}`;
  });
}
