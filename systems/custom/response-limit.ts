/**
 * The most that any client reads of one response. It is far above a scan of the largest values, and
 * low enough that many endless responses at once fit into memory.
 */
export const maxResponseBytes = 64 * 2 ** 20;

/** Ends an exchange whose response exceeds the limit. Its operation is indeterminate. */
export class ResponseTooLarge extends Error {
  override readonly name = 'ResponseTooLarge';

  constructor() {
    super(`expected a response of at most ${maxResponseBytes / 2 ** 20} MiB, got a longer one`);
  }
}
