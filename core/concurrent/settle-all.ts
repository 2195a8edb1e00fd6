/**
 * Like `Promise.all`, but waits for every promise before it rejects, so that cleanup does not race
 * with resources that are still being created.
 */
export async function settleAll<const Work extends readonly Promise<unknown>[]>(
  work: Work,
): Promise<{ -readonly [At in keyof Work]: Awaited<Work[At]> }> {
  await Promise.allSettled(work);
  return Promise.all(work);
}
