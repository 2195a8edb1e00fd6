// The two ways in which a system call does not succeed: it fails as on Linux, or it is refused.

/** Linux's error numbers, negated as in the result of a system call. */
export const errors = {
  EPERM: -1,
  ENOENT: -2,
  ESRCH: -3,
  EINTR: -4,
  EIO: -5,
  ENXIO: -6,
  E2BIG: -7,
  ENOEXEC: -8,
  EBADF: -9,
  ECHILD: -10,
  EAGAIN: -11,
  ENOMEM: -12,
  EACCES: -13,
  EFAULT: -14,
  EBUSY: -16,
  EEXIST: -17,
  EXDEV: -18,
  ENODEV: -19,
  ENOTDIR: -20,
  EISDIR: -21,
  EINVAL: -22,
  ENFILE: -23,
  EMFILE: -24,
  ENOTTY: -25,
  EFBIG: -27,
  ENOSPC: -28,
  ESPIPE: -29,
  EPIPE: -32,
  ERANGE: -34,
  EDEADLK: -35,
  ENAMETOOLONG: -36,
  ENOSYS: -38,
  ENOTEMPTY: -39,
  ELOOP: -40,
  ENODATA: -61,
  ENOTSOCK: -88,
  EDESTADDRREQ: -89,
  EMSGSIZE: -90,
  EPROTOTYPE: -91,
  ENOPROTOOPT: -92,
  EPROTONOSUPPORT: -93,
  EOPNOTSUPP: -95,
  EAFNOSUPPORT: -97,
  EADDRINUSE: -98,
  EADDRNOTAVAIL: -99,
  ENETUNREACH: -101,
  ECONNABORTED: -103,
  ECONNRESET: -104,
  EISCONN: -106,
  ENOTCONN: -107,
  ETIMEDOUT: -110,
  ECONNREFUSED: -111,
  EALREADY: -114,
  EINPROGRESS: -115,
} as const;

export class CallError extends Error {
  readonly result: number;

  constructor(name: keyof typeof errors) {
    super(name);
    this.result = errors[name];
  }
}

/** Calls fail often, and a new error would capture a stack each time. */
const created = new Map<string, CallError>();

/** Ends the current system call with an error. */
export function fail(name: keyof typeof errors): never {
  const error = created.get(name) ?? new CallError(name);
  created.set(name, error);
  throw error;
}

/** The message names what the simulator does not support. */
export class Refusal extends Error {
  /** The program's stack at that point, if the guest knows it. */
  readonly frames: readonly string[];

  constructor(what: string, frames: readonly string[] = []) {
    super(what);
    this.frames = frames;
  }
}

/** Ends the run without a verdict, so that a gap in the simulator is not taken for the program's bug. */
export function refuse(what: string, frames?: readonly string[]): never {
  throw new Refusal(what, frames);
}
