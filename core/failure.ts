import { maskSecrets } from './secrets/mask.ts';

/** An error in the user's arguments or input. The CLI exits with code 254. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** Rethrows an error as the user's. */
export function throwUsageError(error: unknown): never {
  throw new UsageError(messageOf(error));
}

/** Runs `work` on the user's input. Its error becomes a `UsageError` that starts with `context`. */
export function blameInput<Result>(context: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw new UsageError(`${context}: ${messageOf(error)}`);
  }
}

/** Joins the messages of an error and its causes, without stack traces. */
export function messageOf(error: unknown): string {
  const messages: string[] = [];
  for (const message of collectMessages(error)) {
    if (messages.length === maxMessages) break;
    if (message !== '' && !messages.some((earlier) => earlier.includes(message))) {
      messages.push(message);
    }
  }
  return maskSecrets(messages.length > 0 ? messages.reduce(appendCause) : String(error));
}

/** A colon cannot follow a complete sentence. */
function appendCause(message: string, cause: string): string {
  return message.endsWith('.') ? `${message} Cause: ${cause}` : `${message}: ${cause}`;
}

const maxMessages = 5;

/** Yields the error's message, then its causes. Errors during cleanup come last. */
function* collectMessages(error: unknown): Generator<string> {
  if (error instanceof SuppressedError) {
    yield* collectMessages(error.suppressed);
    yield* collectMessages(error.error);
  } else if (error instanceof Error) {
    yield error.message.trim();
    yield* collectMessages(error.cause);
  }
}
