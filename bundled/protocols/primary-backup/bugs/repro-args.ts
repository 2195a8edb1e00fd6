import { splitArguments } from '../../../../core/protocol/bug.ts';

/** Repeatedly removes the primary. Some return without knowing that they were replaced. */
export const lostPrimaries = splitArguments(
  'register -n 3 --rate 100 --time 10s --nemesis partition:isolate-leader,kill:leader --nemesis-interval 1s',
);

/** An isolated primary keeps serving the clients on its side of the partition. */
export const isolatedPrimaries = splitArguments(
  'register -n 3 --rate 100 --time 10s --nemesis partition:isolate-leader --nemesis-interval 2s',
);

/** The primary fails soon after a backup rejoins. */
export const lateBackups = splitArguments(
  'register -n 3 --rate 300 --time 10s --set maxBatch=1 --nemesis kill:one,kill:leader,partition:isolate-leader --nemesis-interval 500ms',
);

/** A primary's messages are delayed until it has been replaced. */
export const latePrimaries = splitArguments(
  'register -n 3 --rate 200 --time 10s --nemesis flaky:lag,kill:leader,partition:isolate-leader --nemesis-interval 500ms',
);
