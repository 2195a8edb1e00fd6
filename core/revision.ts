/**
 * The revision of the search: the choices that a seed makes, and the checks of a simulated run.
 * Plans and campaigns record it. Those that were saved without it keep the first revision, so that
 * their seeds reproduce their results. There will be no third revision: after a later change,
 * `replay` reports that the history differs.
 */
export const currentRevision = 2;

/** Whether a plan or a campaign's combination was saved before revisions were recorded. */
export function isFirstRevision({ revision = 1 }: { readonly revision?: number }): boolean {
  return revision === 1;
}
