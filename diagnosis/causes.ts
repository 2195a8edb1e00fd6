import {
  missedWrite,
  unwrittenViolations,
} from '../checkers/linearizability/explain/contradiction.ts';
import { type Cause, type CauseViolation, describeCause } from '../core/verdict/cause.ts';
import { findCauseCall } from './links/calls.ts';
import { Recording } from './links/recording.ts';
import { type LinkedViolation, listLinkedViolations } from './links/violations.ts';
import { findReproduction } from './reproduction.ts';
import { type Records, type Scene, createScene } from './scene.ts';
import { getEvidence } from '../core/verdict/verdict.ts';
import { findOrigin } from './links/consequences.ts';

/**
 * Lists one cause for each distinct violation, the earliest first. Returns undefined unless the verdict
 * is invalid, and also if the records are not understood, because a verdict must not be lost for that.
 * The story then says what went wrong.
 */
export function findCauses(records: Records): Cause[] | undefined {
  try {
    const scene = createScene(records);
    if (scene === null) return undefined;
    const recording = new Recording(scene);
    const causes = listLinkedViolations(scene, recording).map((each, _, all): Cause => {
      const follows = findOrigin(each, all)?.id;
      const call = findCauseCall(each, recording);
      const reproduction = findReproduction(each.scene.part);
      return {
        violation: { ...describeViolation(each), ...(follows !== undefined && { follows }) },
        link: each.link,
        ...(call && { calls: [call] }),
        ...(reproduction && each.finding === undefined && { reproduction }),
      };
    });
    const alike = Map.groupBy(
      causes,
      (cause) =>
        `${cause.violation.signature}\n${describeCause(cause)}\n${cause.violation.follows}`,
    );
    return [...alike.values()].flatMap((same) => same.slice(0, 1));
  } catch {
    return undefined;
  }
}

function describeViolation(violation: LinkedViolation): CauseViolation {
  const { id, kind, finding, scene, summary, node } = violation;
  const atNs = kind === 'outage' ? (finding?.atNs ?? Infinity) : violation.atNs;
  const seen = {
    id,
    signature: scene.finding.signature,
    ...(isRule(violation) && { isRule: true as const }),
    ...(finding?.isUnnamed && { isUnnamed: finding.isUnnamed }),
    ...(finding?.hasLostData && { hasLostData: finding.hasLostData }),
    ...(finding?.unreadSignal !== undefined && { unreadSignal: finding.unreadSignal }),
    summary,
    atNs: Number.isFinite(atNs) ? atNs : null,
    ...(violation.firstAtNs !== undefined && { firstAtNs: violation.firstAtNs }),
    ...(node !== undefined && { node }),
  };
  if (finding !== undefined && finding.kind !== 'anomaly') return { kind: finding.kind, ...seen };
  const { checker, key } = scene.witness;
  return {
    kind: 'anomaly',
    checker,
    anomaly: nameAnomaly(scene),
    ...(key !== null && { key }),
    ...seen,
  };
}

function isRule({ finding, scene: { part } }: LinkedViolation): boolean {
  if (finding !== undefined) return finding.report !== undefined;
  const { kind } = getEvidence(part);
  return ['invariants', 'script', 'custom'].includes(kind) || part.checker === 'log-patterns';
}

/** A witness has the same name for everything that it cannot prove to be one of the standard anomalies. */
function nameAnomaly({ violation, witness: { anomaly } }: Scene): string {
  if (violation.kind !== 'failure' || anomaly !== 'not linearizable') return anomaly;
  const { violation: wrong = '' } = violation.failure;
  if (unwrittenViolations.includes(wrong)) return 'value never written';
  return wrong === missedWrite ? 'stale read or lost write' : anomaly;
}
