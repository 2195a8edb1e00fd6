import type { StatusMeaning } from './classify.ts';

/** The gRPC status codes, in the order of their numbers. */
export const grpcStatusNames: readonly string[] = [
  'OK',
  'CANCELLED',
  'UNKNOWN',
  'INVALID_ARGUMENT',
  'DEADLINE_EXCEEDED',
  'NOT_FOUND',
  'ALREADY_EXISTS',
  'PERMISSION_DENIED',
  'RESOURCE_EXHAUSTED',
  'FAILED_PRECONDITION',
  'ABORTED',
  'OUT_OF_RANGE',
  'UNIMPLEMENTED',
  'INTERNAL',
  'UNAVAILABLE',
  'DATA_LOSS',
  'UNAUTHENTICATED',
];

/**
 * Maps a gRPC status to its meaning for the operation. Only a status that blames the request is
 * definite. Any other may follow a change that took effect.
 */
export function interpretGrpcStatus(status: string): StatusMeaning {
  switch (status) {
    case 'OK':
      return { kind: 'success' };
    case 'NOT_FOUND':
      return { kind: 'not-found' };
    case 'INVALID_ARGUMENT':
    case 'ALREADY_EXISTS':
    case 'FAILED_PRECONDITION':
    case 'OUT_OF_RANGE':
      return { kind: 'mismatch' };
    case 'PERMISSION_DENIED':
    case 'UNIMPLEMENTED':
    case 'UNAUTHENTICATED':
      return { kind: 'refused' };
    default:
      return {
        kind: 'indeterminate',
        reason: status === 'DEADLINE_EXCEEDED' ? 'timeout' : 'unclear',
      };
  }
}
