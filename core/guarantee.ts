import type { Verdict } from './verdict.ts';

const checkedMarker = ' (guarantee checked: ';
const weakerMarker = '; a weaker guarantee ';

/** Adds the guarantee that was checked to a verdict. */
export function stateGuarantee(verdict: Verdict, guarantee: string): Verdict {
  return {
    ...verdict,
    summary: `${verdict.summary}${checkedMarker}${guarantee})`,
    details: { ...verdict.details, guarantee },
  };
}

/** Adds to an invalid verdict the flag with which the history is valid. */
export function suggestWeakerGuarantee(verdict: Verdict, flag: string): Verdict {
  return {
    ...verdict,
    summary: `${verdict.summary}${weakerMarker}allows this: ${flag}`,
    details: { ...verdict.details, weakerGuarantee: flag },
  };
}

/** Returns a verdict whose summary has only the finding, which is what failures are grouped by. */
export function omitGuarantees(verdict: Verdict): Verdict {
  const [summary = ''] = verdict.summary.split(checkedMarker, 1)[0]?.split(weakerMarker, 1) ?? [];
  return { ...verdict, summary };
}
