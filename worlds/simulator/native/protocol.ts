// What the native guest adds to linux/protocol.ts. guest/protocol.h is the other end.
//
// Its `start` has the addresses of `symbolNames`. Its `wait` has the current time and that of its next
// timer, in nanoseconds, and its `exit` has a status as `wait4` reports it, and whether the thread is in
// a handler of a crash.

export const symbolNames = [
  'scratch',
  'setup',
  'now',
  'clock_gettime',
  'gettimeofday',
  'time',
  'lockHooks',
  'lockFunctions',
  'slowPoint',
  'threads',
  'threadsEnd',
  // A size.
  'threadBytes',
  'shownThread',
  'waitPoint',
  'crashPoint',
  'isDebugged',
  // The size of a page of the real kernel.
  'pageBytes',
] as const;

export type Symbols = Readonly<Record<(typeof symbolNames)[number], number>>;

/** The functions before which threads stall, in the order of `lockHooks`. */
export const lockFunctions = [
  'pthread_mutex_lock',
  'pthread_rwlock_rdlock',
  'pthread_rwlock_wrlock',
];

/** The first argument of an `own` request. The comments name the others. */
export const ownRequests = [
  // A blocked thread that has a signal. The result is that of its call, which may remain `blocked`.
  'interrupt',
  // A site, and the address of its counter. The result is the length of the stall in nanoseconds.
  'stall',
  // One of `stallPoints`. The result is as for `stall`.
  'hold',
  'point',
  // No reply. The data is the set of signals that are pending and blocked.
  'heldSignals',
  // No reply. A thread.
  'threadExit',
  // No reply. Whether children are reaped without a `wait4`.
  'ignoresChildren',
  // The address of the code. A reply asks for the program's crash report, which arrives as `printed`.
  'spin',
  // No reply. The address of the code, and the signal.
  'crash',
  // The number of the system call.
  'badPointer',
  // No reply. A descriptor whose state is `file`.
  'close',
] as const;

export const maxCalls = 512;

/** Takes the place of the number of one of `stallPoints` while the guest must report every point of `Holds`. */
export const everyPoint = 3;

export const routeFlags = {
  inProcess: 1,
  deferred: 2,
  reads: 4,
  stalls: 8,
  hasPath: 16,
  isPoint: 32,
} as const;
