/**
 * The reason of an abort signal whose work was cut short from outside, as by a CI job's time limit.
 * After Ctrl-C, a user has chosen a shorter test. The user did not choose this one, so it cannot pass.
 */
export class Termination extends Error {
  override readonly name = 'Termination';

  /** `cause` is a signal's name, or a phrase such as `an error`. */
  constructor(cause: string) {
    super(`cut short by ${cause}`);
  }
}

/** Returns the termination that aborted a signal, or undefined if none did. */
export function findTermination(signal: AbortSignal | undefined): Termination | undefined {
  return signal?.reason instanceof Termination ? signal.reason : undefined;
}

/**
 * Runs `work`, but after a termination waits for it only until `waitForGrace` resolves. Then it
 * resolves with the termination, and the work is abandoned: the process is about to exit.
 */
export async function abandonAfterTermination<Result>(
  signal: AbortSignal | undefined,
  waitForGrace: (finished: AbortSignal) => Promise<unknown>,
  work: () => Promise<Result>,
): Promise<Result | Termination> {
  if (signal === undefined) return work();
  const finished = new AbortController();
  const abandoned = Promise.withResolvers<Termination>();
  const startGrace = (): void => {
    const termination = findTermination(signal);
    if (termination === undefined) return;
    const abandon = (): void => abandoned.resolve(termination);
    waitForGrace(finished.signal).then(abandon, abandon);
  };
  if (signal.aborted) startGrace();
  else signal.addEventListener('abort', startGrace, { signal: finished.signal });
  try {
    return await Promise.race([work(), abandoned.promise]);
  } finally {
    finished.abort();
  }
}
