/** A problem in a Compose file. Its message names that file, so the system file is not to blame. */
export class ComposeError extends Error {
  override readonly name = 'ComposeError';
}
