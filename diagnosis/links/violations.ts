import type { Cause, CauseLink } from '../../core/verdict/cause.ts';
import type { Scene } from '../scene.ts';
import { findCauseLink } from './cause-links.ts';
import { type Evidence, listEvidence } from './evidence.ts';
import type { Recording } from './recording.ts';
import { type Loss, findLoss } from './value-trail.ts';

/** A violation, with the recorded event that led to it. */
export interface LinkedViolation extends Evidence {
  readonly loss: Loss | undefined;
  readonly link: CauseLink;
  /** Its cause in the results. Absent while those are being made, and if an earlier violation is alike. */
  readonly saved: Cause | undefined;
}

/** Lists the violations of a run, the earliest first. Those of a saved run keep their saved links. */
export function listLinkedViolations(scene: Scene, recording: Recording): LinkedViolation[] {
  const { causes } = scene.results;
  return listEvidence(scene).map((evidence) => {
    const loss =
      evidence.kind === 'result' ? findLoss(evidence.scene, recording.events) : undefined;
    const saved = causes?.find((cause) => isCauseOf(cause, evidence));
    const link = saved?.link ?? findCauseLink(evidence, loss, recording);
    return { ...evidence, loss, link, saved };
  });
}

/** A cause without an ID is recognized by its summary. */
export function isCauseOf({ violation: { id, summary } }: Cause, evidence: Evidence): boolean {
  return id === undefined ? summary === evidence.summary : id === evidence.id;
}
