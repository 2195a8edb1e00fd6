import { NotText } from '../../core/host/text-file.ts';
import { BadInput } from '../bad-input.ts';
import { NotKeyed } from '../events/keyed.ts';
import { UsageError } from '../../core/failure.ts';

/** The errors that are caused by a file or an option, not by dtest. */
export const inputErrors = [UsageError, BadInput, NotKeyed, NotText] as const;

/** Returns whether an error was caused by the user's input rather than by a failure of dtest. */
export function isInputError(error: unknown): boolean {
  return inputErrors.some((kind) => error instanceof kind);
}
