import type { Verdict } from './verdict.ts';

const checkedMarker = ' (guarantee checked: ';
const weakerMarker = '; a weaker guarantee ';

/** Adds the guarantee that was checked to a verdict. The explanation of a violation states it. */
export function stateGuarantee(verdict: Verdict, guarantee: string): Verdict {
  return {
    ...verdict,
    ...(verdict.valid !== 'invalid' && {
      summary: `${verdict.summary}${checkedMarker}${guarantee})`,
    }),
    details: { ...verdict.details, guarantee },
  };
}

/** Adds to an invalid verdict the flag with which the history is valid. */
export function suggestWeakerGuarantee(verdict: Verdict, flag: string): Verdict {
  return { ...verdict, details: { ...verdict.details, weakerGuarantee: flag } };
}

/** Failures are grouped by their finding, to which earlier versions appended the guarantees. */
export function omitGuarantees(verdict: Verdict): Verdict {
  const [summary = ''] = verdict.summary.split(checkedMarker, 1)[0]?.split(weakerMarker, 1) ?? [];
  return { ...verdict, summary };
}
