import { type Cause, type CauseLink, isStorageLink } from '../../core/verdict/cause.ts';
import type { Scene } from '../scene.ts';
import { findCauseLink } from './cause-links.ts';
import { type Evidence, listEvidence } from './evidence.ts';
import type { Recording } from './recording.ts';
import { type Loss, findLoss } from './value-trail.ts';

/** A violation, with the recorded event that led to it. */
export interface LinkedViolation extends Evidence {
  readonly loss: Loss | undefined;
  readonly link: CauseLink;
  /** Present if it stands for an earlier example of the same anomaly. */
  readonly firstAtNs?: number;
  /** Its cause in the results. Absent while those are being made, and if an earlier violation is alike. */
  readonly saved: Cause | undefined;
}

/** Lists the violations of a run, the earliest first. Those of a saved run keep their saved links. */
export function listLinkedViolations(scene: Scene, recording: Recording): LinkedViolation[] {
  const { causes } = scene.results;
  const all = listEvidence(scene).map((evidence) => {
    const loss =
      evidence.kind === 'result' ? findLoss(evidence.scene, recording.events) : undefined;
    const saved = causes?.find((cause) => isCauseOf(cause, evidence));
    const link = saved?.link ?? findCauseLink(evidence, loss, recording);
    return { ...evidence, loss, link, saved };
  });
  return leadWithQuoted(all);
}

/**
 * A checker quotes its clearest example of an anomaly, which need not be the earliest. It takes the place of
 * the earliest, so that the headline, the story and a campaign name the same one. An example that is linked to
 * a file keeps its place, because that link identifies its bug.
 */
function leadWithQuoted(all: readonly LinkedViolation[]): LinkedViolation[] {
  const quoted = all.find(({ isQuoted, kind }) => isQuoted && kind === 'result');
  const first = all.find(
    ({ kind, scene }) => kind === 'result' && scene.part === quoted?.scene.part,
  );
  if (quoted === undefined || first === undefined || first === quoted) return [...all];
  if (isStorageLink(first.link) || isStorageLink(quoted.link)) return [...all];
  const leading = { ...quoted, firstAtNs: first.atNs };
  return all.flatMap((each) => (each === first ? [leading, first] : each === quoted ? [] : [each]));
}

/** A cause without an ID is recognized by its summary. */
export function isCauseOf({ violation: { id, summary } }: Cause, evidence: Evidence): boolean {
  return id === undefined ? summary === evidence.summary : id === evidence.id;
}
