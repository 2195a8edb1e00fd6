import { type StateSummary, summarizeFields } from '../../core/state-summary.ts';
import { getRoleInfo } from '../../core/protocol.ts';
import type { Run } from '../../core/run.ts';
import { defaultOf } from '../../core/settings.ts';
import type { System } from '../../core/system.ts';
import { findCounterexample } from '../../reports/evidence/witness.ts';
import { chooseSteps } from '../../reports/explanation/choose-steps.ts';
import {
  type RunTrace,
  buildObservedTrace,
  describeRole,
} from '../../reports/explanation/run-trace.ts';
import type { Explanation } from '../../reports/explanation/explanation.ts';
import { type Provenance, findProvenance } from '../../reports/explanation/provenance.ts';
import { buildStory } from '../../reports/explanation/story.ts';
import { type Violation, toViolation } from '../../reports/explanation/violation.ts';
import { hasStatusSamples } from '../../reports/records.ts';
import { encodeKey } from '../../systems/json-bytes.ts';
import { type Parts, loadParts } from '../registry/parts.ts';
import { simulate } from '../run/simulate.ts';
import { isSameHistory } from '../run/trace-messages.ts';
import { createTraceRecorder } from './trace-recorder.ts';
import { createWriteFollower } from './write-follower.ts';

/**
 * Explains the counterexample of an invalid run; null for other runs. A simulated run is repeated
 * with every step traced. For other runs, or if the seed no longer produces this history, only the
 * recorded history and node statuses are used.
 */
export async function explainRun(
  run: Run,
  { canSimulate = true } = {},
): Promise<Explanation | null> {
  const { plan, history } = run;
  const counterexample = findCounterexample(run);
  if (counterexample === null) return null;
  const found = toViolation(counterexample);
  const violation = { ...found, ...findProvenance(history, found) };
  const parts =
    canSimulate && plan.world === 'sim' ? await loadParts(plan).catch(() => null) : null;
  const trace =
    (parts === null ? null : await traceSimulation(run, parts, violation)) ??
    buildObservedTrace(
      [...history.events()],
      hasStatusSamples(run) ? run.statusSamples : [],
      violation.atNs,
    );
  const { invariants = [], behaviorInvariants = [] } = parts?.system.simulation ?? {};
  const rule = [...invariants, ...behaviorInvariants].find(
    ({ name }) => name === violation.brokenInvariant?.invariant,
  );
  return {
    schema: 1,
    summary: violation.witness.summary,
    atNs: trace.entries.at(-1)?.timeNs ?? 0,
    story: buildStory(trace, violation, rule?.summary),
    settings: parts === null ? [] : listChangedSettings(run, parts.system),
    steps: chooseSteps(trace.entries, violation, { isShrunk: plan.operations !== undefined }),
    nodes: summarizeNodes(trace, violation),
  };
}

async function traceSimulation(
  { plan, history }: Run,
  parts: Parts,
  violation: Violation & Provenance,
): Promise<RunTrace | null> {
  const { system } = parts;
  const protocol = system.simulation?.createProtocol?.(plan.settings);
  if (protocol === undefined) return null;
  const keys = violation.keys.map(encodeKey);
  const summarize = (state: unknown): StateSummary => {
    const { role: _, ...held } =
      system.simulation?.summarizeState?.(state as never, keys) ?? summarizeFields(state);
    return { role: describeRole(getRoleInfo(protocol, state)), ...held };
  };
  const follow = createWriteFollower(
    violation.followed,
    (state, key) => system.simulation?.readKey?.(state as never, key) ?? { stored: undefined },
  );
  const recorder = createTraceRecorder(violation, { summarize, follow });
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

const maxNodes = 7;

/** The state of each node. In a large cluster, nodes named by the violation come first. */
function summarizeNodes(
  { held }: RunTrace,
  { witness, operations }: Violation,
): Explanation['nodes'] {
  const named = [
    witness.node,
    ...(witness.summary.match(/\bn\d+\b/gu) ?? []),
    ...operations.map(({ invoke }) => invoke.node),
  ];
  return [...new Set([...named, ...held.keys()])]
    .flatMap((node = '') => {
      const own = held.get(node);
      return own === undefined ? [] : { node, held: own };
    })
    .slice(0, maxNodes)
    .sort((one, other) => one.node.localeCompare(other.node, 'en', { numeric: true }));
}
