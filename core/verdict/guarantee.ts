import type { Verdict } from './verdict.ts';

/** Adds the guarantee that was checked to a verdict. The explanation of a violation states it. */
export function stateGuarantee(verdict: Verdict, guarantee: string): Verdict {
  return {
    ...verdict,
    ...(verdict.valid !== 'invalid' && {
      summary: `${verdict.summary} (guarantee checked: ${guarantee})`,
    }),
    details: { ...verdict.details, guarantee },
  };
}

/** Adds to an invalid verdict the flag with which the history is valid. */
export function suggestWeakerGuarantee(verdict: Verdict, flag: string): Verdict {
  return { ...verdict, details: { ...verdict.details, weakerGuarantee: flag } };
}
