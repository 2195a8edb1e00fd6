export { settleAll } from '../core/settle-all.ts';

/** Returns the HTTP status of a Docker API error, or undefined for any other error. */
export function getStatusCode(error: unknown): number | undefined {
  const { statusCode } = error as { readonly statusCode?: unknown };
  return typeof statusCode === 'number' ? statusCode : undefined;
}

/** Returns the message of a thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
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
