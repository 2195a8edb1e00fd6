import { join } from 'node:path';
import type { Run } from '../../../core/run/run.ts';
import { defaultOf } from '../../../core/options/settings.ts';
import type { System } from '../../../core/system/system.ts';
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import { nemeses } from '../../../nemesis/index.ts';
import { explainBugs } from '../../../reports/explanation/bug-stories.ts';
import type { Explanation } from '../../../reports/explanation/explanation.ts';
import { createScene } from '../../../diagnosis/scene.ts';
import { historyFile } from '../../../results/run-directory.ts';
import { readNodeLogs } from '../../../histories/check/run-logs.ts';
import { getNemeses, loadParts } from '../../../plan/registry/parts.ts';
import { type ProtocolRecording, recordProtocol } from './record-protocol.ts';

export interface ExplainOptions {
  /** If false, the run's system is not loaded. */
  readonly canSimulate?: boolean;
  /** Lets a caller share the recording of a protocol's run. */
  readonly record?: () => Promise<ProtocolRecording | null>;
}

/**
 * Explains the witness of an invalid run; null for other runs. A simulated run is repeated with
 * every step traced. For other runs, or if the seed no longer
 * produces this history, only the saved records are used.
 */
export async function explainRun(
  run: Run,
  { canSimulate = true, record = () => recordProtocol(run) }: ExplainOptions = {},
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
  if (!isProtocol)
    return explainBugs({ ...records, logs: [...readNodeLogs(join(path, historyFile))] });
  if (parts === null) return explainBugs(records);
  const trace = (await record())?.trace;
  const { invariants = [], behaviorInvariants = [] } = parts.system.simulation ?? {};
  const { violation } = scene;
  const rule = [...invariants, ...behaviorInvariants].find(
    ({ name }) => violation.kind === 'invariant' && name === violation.brokenInvariant.invariant,
  );
  return explainBugs({ ...records, ...(trace && { trace }), ...(rule && { rule: rule.summary }) });
}

/** The settings that differ from their defaults. A planted bug is reported separately. */
function listChangedSettings({ plan: { settings } }: Run, system: System): readonly string[] {
  return system.settings.flatMap((spec) => {
    const value = settings[spec.name];
    const isDefault = value === undefined || value === defaultOf(spec, settings);
    return isDefault || spec.name === 'bug' ? [] : `${spec.name}=${value}`;
  });
}
