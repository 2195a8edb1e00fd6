import { splitArguments } from '../../../../core/protocol/bug.ts';

/** Concurrent transfers without faults. */
export const quietTransfers = splitArguments('bank -n 3 --rate 100 --time 5s --nemesis none');

/** Coordinators crash mid-protocol, and shards start recovery early. */
export const dyingCoordinators = splitArguments(
  'bank -n 3 --rate 200 --time 10s --nemesis kill:one,power:after-sending,partition:isolate-one --nemesis-interval 400ms --set recoverMs=200',
);

/** Lost and delayed messages cause duplicate requests to shards. */
export const lossyLinks = splitArguments(
  'bank -n 3 --rate 200 --time 10s --nemesis flaky:loss,flaky:slow,partition:isolate-one --nemesis-interval 500ms --set resendMs=20',
);

/** Power fails after a node has acknowledged data that is not yet synced. */
export const slowDisks = splitArguments(
  'bank -n 3 --rate 200 --time 10s --nemesis disk:slow,power:after-sending,partition:isolate-one --nemesis-interval 500ms',
);
