import { Errors } from '@oclif/core';
import { UsageError } from '../../core/failure.ts';
import { NotText } from '../../core/host/text-file.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { BadInput } from '../../histories/bad-input.ts';
import { NotKeyed } from '../../histories/events/keyed.ts';

/** Errors in the command line or in the files that it names. */
const userErrors = [Errors.CLIError, UsageError, BadInput, NotKeyed, NotText] as const;

/** Returns the exit code of a command that ended with an error. */
export function getErrorExitCode(error: unknown): number {
  // Some refusals come only once a run has begun. To import its error's class would slow every command.
  const reason = error instanceof Error && error.name === 'RunAborted' ? error.cause : error;
  return userErrors.some((kind) => reason instanceof kind) ? exitCodes.badInput : exitCodes.error;
}
