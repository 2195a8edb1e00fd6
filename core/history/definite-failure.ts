/** Throw this from an operation that definitely did not take effect and never will. */
export class DefiniteFailure extends Error {
  // A system file may import another copy of dtest, so the error is recognized by this name.
  override readonly name = 'DefiniteFailure';
}

/** Whether an error is a `DefiniteFailure`, also of another copy of dtest. */
export function isDefiniteFailure(error: unknown): boolean {
  return error instanceof Error && error.name === 'DefiniteFailure';
}
