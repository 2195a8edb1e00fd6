/**
 * The revision of the search: the choices that a seed makes, and the checks of a simulated run.
 * Plans and campaigns record it, so that their seeds reproduce their results.
 *
 * 1. Plans that were saved without a revision.
 * 2. Adds the campaign hints, the invariants on behavior and the final checks.
 * 3. Adds the focused ranges, and plans no faults for the leader of a system that has none. An
 *    exception in a user's code precedes the anomalies of the history.
 * 4. The bundled replicas deduplicate forwarded writes in a session too.
 */
export const currentRevision = 4;

/** Whether a plan or a campaign's combination was saved before revisions were recorded. */
export function isFirstRevision({ revision = 1 }: { readonly revision?: number }): boolean {
  return revision === 1;
}
