import { expect, it } from 'vitest';
import { signalDescriptions, signatures, statements } from './signatures.ts';

const texts = Object.entries({ ...signatures, ...statements }).map(([name, each]) => [
  name,
  typeof each === 'string' ? each : each('A', 'B', 'C'),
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
      "dataLoss": "data loss: A reported that data is gone, although a B had been acknowledged: C",
      "deadlock": "a node hangs at a lock that is never released",
      "detectorReport": "A in B and C",
      "divergedReplicas": "replicas diverged: one applied index had two state hashes",
      "emptyBudget": "the PodDisruptionBudget A selects no pod, and no other protects the pods that were evicted; correct its selector",
      "endlessShutdown": "a process did not end after SIGTERM",
      "failedAssertion": "an assertion failed: A",
      "failedProbe": "the healed and idle cluster failed a probe",
      "failingOperation": "no A succeeded within # s on the healed and idle cluster",
      "falseMismatch": "a cas failed although its key had the expected value",
      "fatalSignal": "A in B",
      "growingShard": "the shard that \`leader\` returned grew like an applied index",
      "handledError": "a node logged an error: A",
      "hashesNotCompared": "the state hashes were not compared",
      "idleReplicaBehind": "a replica did not catch up while the healed cluster was idle",
      "ignoredLeaderFields": "\`leader\` returned fields that were ignored",
      "isolatedLeaderKept": "the cluster replaces a killed leader, but not one that is cut off",
      "lastingSplitBrain": "split brain: nodes claimed to leadA since # s, and still # s after all faults were healed",
      "lateFault": "a fault began late",
      "lateRecovery": "the cluster needed longer to recover than it declares",
      "leaderChurn": "liveness: from # s on, the leader changed # times in # s, although a majority was healthy",
      "leadersNotCompared": "the leaders were not compared",
      "logEnd": "the end of a log may explain the run",
      "loggedFailure": "a node logged a A: B",
      "longOutage": "the cluster needed minutes to recover",
      "lossOfOneNode": "the cluster did not recover from the loss of one node",
      "lostRequests": "the healed cluster loses concurrent requests: in # of # rounds, an operation timed out and then succeeded alone, and no success took over # ms",
      "monotonic-reads": "broken: it requires that no process read an older value than it had read before",
      "monotonic-writes": "broken: it requires that every process saw the writes of each process in their order",
      "noFinalSuccess": "liveness: none of # operations succeeded after all faults were healed",
      "noOrder": "no order of the transactions exists",
      "nodeNotRecovered": "a node did not recover after all faults were healed",
      "nodeStandstill": "a node stopped serving without a fault",
      "outOfMemory": "the run ended early for lack of memory",
      "outage": "outage",
      "overlappingBudgets": "the PodDisruptionBudgets A select the pod of a node, so Kubernetes refuses to evict it and every drain blocks; let only one select it",
      "pause": "liveness: from # s on, no operation succeeded for # s, although a majority was healthy",
      "protocolNotHealed": "liveness: the cluster did not recover after all faults were healed",
      "protocolNotServing": "recovery: the cluster did not serve after all faults were healed",
      "read-your-writes": "broken: it requires that no process read an older value than it had written before",
      "replicaBehind": "a replica did not catch up after all faults were healed",
      "restartAfterDiskError": "a node needed a restart after a disk error",
      "serviceExit": "the service A exited with code B",
      "shortWait": "after a violation, dtest did not wait for a recovery",
      "simulatorRefusal": "the simulator could not run the program",
      "stalledQuorum": "a healthy, connected majority did not serve",
      "stoppedAfterDiskError": "a node stopped serving after a disk error",
      "stoppedAfterRuntimeError": "a node stopped serving after a runtime error: A",
      "stuckAfterDiskError": "the cluster was stuck after a disk error that no node reported",
      "survivedRuntimeError": "a node survived a runtime error: A",
      "twoLeaders": "two nodes reported that they lead the same term",
      "unansweredOperations": "liveness: from # s on, running nodes left # of # operations without an answer, long after other nodes had stopped",
      "unconfirmed": "an unfinished run had a suspicion",
      "undecidedCheck": "the check A had no result",
      "unmetCondition": "the condition A was not established",
      "unparsedRead": "a successful read returned something that is no value",
      "unreadableAssertion": "a node logged an assertion that dtest cannot read",
      "violation": "a violation",
      "writes-follow-reads": "broken: it requires that every process that saw a write also saw what its writer had read before",
      "wrongClient": "operations kept failing because of the client",
      "wrongResult": "wrong result",
    }
  `);
});

it('no two signatures are equal', () => {
  expect(new Set(texts.map(([, text]) => text)).size).toBe(texts.length);
});
