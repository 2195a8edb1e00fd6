import { expect, it } from 'vitest';
import { signalDescriptions, signatures } from './signatures.ts';

const texts = Object.entries(signatures).map(([name, each]) => [
  name,
  typeof each === 'string' ? each : each('A', 'B'),
]);

// Update this snapshot only to add an entry. Bug files of users contain these texts.
it('signatures keep the text that bug files contain', () => {
  expect({ ...Object.fromEntries(texts), ...signalDescriptions }).toMatchInlineSnapshot(`
    {
      "SIGABRT": "an abort",
      "SIGBUS": "a bus error",
      "SIGFPE": "an arithmetic error",
      "SIGILL": "an illegal instruction",
      "SIGSEGV": "a segmentation fault",
      "SIGTRAP": "a trap",
      "clusterNotRecovered": "the cluster did not recover after all faults were healed",
      "clusterStandstill": "the cluster stopped serving without a fault",
      "crash": "a node crashed in B: A",
      "deadlock": "a node hangs at a lock that is never released",
      "divergedReplicas": "replicas diverged: one applied index had two state hashes",
      "endlessShutdown": "a process did not end after SIGTERM",
      "failedAssertion": "an assertion failed: A",
      "falseMismatch": "a cas failed although its key had the expected value",
      "fatalSignal": "A in B",
      "idleReplicaBehind": "a replica did not catch up while the healed cluster was idle",
      "isolatedLeaderKept": "the cluster replaces a killed leader, but not one that is cut off",
      "lateRecovery": "the cluster needed longer to recover than it declares",
      "loggedFailure": "a node logged a A: B",
      "longOutage": "the cluster needed minutes to recover",
      "lossOfOneNode": "the cluster did not recover from the loss of one node",
      "nodeNotRecovered": "a node did not recover after all faults were healed",
      "nodeStandstill": "a node stopped serving without a fault",
      "outage": "outage",
      "replicaBehind": "a replica did not catch up after all faults were healed",
      "restartAfterDiskError": "a node needed a restart after a disk error",
      "serviceExit": "the service A exited with code B",
      "stalledQuorum": "a healthy, connected majority did not serve",
      "stoppedAfterDiskError": "a node stopped serving after a disk error",
      "stoppedAfterRuntimeError": "a node stopped serving after a runtime error: A",
      "stuckAfterDiskError": "the cluster was stuck after a disk error that no node reported",
      "survivedRuntimeError": "a node survived a runtime error: A",
      "twoLeaders": "two nodes reported that they lead the same term",
      "unparsedRead": "a successful read returned something that is no value",
      "wrongResult": "wrong result",
    }
  `);
});

it('no two signatures are equal', () => {
  expect(new Set(texts.map(([, text]) => text)).size).toBe(texts.length);
});
