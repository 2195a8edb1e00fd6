// What the Go guest adds to ../linux/protocol.ts. guest/host/ is the other end.

/** Takes the place of the number of one of `stallPoints` once threads must no longer stall at all. */
export const calmPoints = 255;
/** The number of the call with which a thread reports a stall point. Its argument is the kind. */
export const stallPointCall = 1 << 20;
/** The result that makes a program print its stack and exit. */
export const refused = -4095;
/** The signal that makes a program print its stacks, and wait again. */
export const dumpSignal = -1;
