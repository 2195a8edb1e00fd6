import { type Cause, type CauseLink, isStorageLink } from '../../core/verdict/cause.ts';
import type { Scene } from '../scene.ts';
import { findCauseLink } from './cause-links.ts';
import { type LocatedViolation, listLocatedViolations } from './located-violations.ts';
import type { Recording } from './recording.ts';
import { type Loss, findLoss } from './value-trail.ts';

/** A violation, with the recorded event that led to it. */
export interface LinkedViolation extends LocatedViolation {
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
  const all = listLocatedViolations(scene).map((located) => {
    const loss = located.kind === 'result' ? findLoss(located.scene, recording.events) : undefined;
    const saved = causes?.find((cause) => cause.violation.id === located.id);
    const link = saved?.link ?? findCauseLink(located, loss, recording);
    return { ...located, loss, link, saved };
  });
  return leadWithWorst(all);
}

/**
 * A checker quotes its clearest example of an anomaly, which need not be the earliest. It takes the place of
 * the earliest, so that the headline, the story and a campaign name the same one. An example that is linked to
 * a file keeps its place, because that link identifies its bug.
 */
function leadWithWorst(all: readonly LinkedViolation[]): LinkedViolation[] {
  const results = all.filter(({ kind }) => kind === 'result');
  const replaced = new Map<LinkedViolation, readonly LinkedViolation[]>();
  for (const [signature, own] of Map.groupBy(results, ({ scene }) => scene.finding.signature)) {
    const [first] = own;
    const worst = own.find(({ id }) => id === signature);
    if (first === undefined || worst === undefined || first === worst) continue;
    if (isStorageLink(first.link) || isStorageLink(worst.link)) continue;
    replaced.set(first, [{ ...worst, firstAtNs: first.atNs }, first]).set(worst, []);
  }
  return all.flatMap((each) => replaced.get(each) ?? each);
}
