/** Returns the HTTP status of a Docker API error, or undefined for any other error. */
export function getStatusCode(error: unknown): number | undefined {
  const { statusCode } = error as { readonly statusCode?: unknown };
  return typeof statusCode === 'number' ? statusCode : undefined;
}

/**
 * Awaits a request and ignores the given statuses, which mean that the desired state already holds.
 */
export async function ignoreStatus(
  work: Promise<unknown>,
  ...statuses: readonly number[]
): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!statuses.includes(getStatusCode(error) ?? 0)) throw error;
  }
}
