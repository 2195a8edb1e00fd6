// A signature names a kind of finding, whatever its nodes, values and times. Signatures are saved with
// results, and projects commit them in their bug files, so an entry must never be reworded: a known bug
// would be reported as new, and a regression test would stop recognizing its bug. Add entries instead.
// The functions complete a signature with text of the user's program.

export const signatures = {
  // The identities of approximate bugs, which have only their symptom.
  wrongResult: 'wrong result',
  outage: 'outage',

  // Wrong results that no checker reports.
  twoLeaders: 'two nodes reported that they lead the same term',
  divergedReplicas: 'replicas diverged: one applied index had two state hashes',
  unparsedRead: 'a successful read returned something that is no value',
  falseMismatch: 'a cas failed although its key had the expected value',

  // Outages.
  clusterStandstill: 'the cluster stopped serving without a fault',
  nodeStandstill: 'a node stopped serving without a fault',
  stalledQuorum: 'a healthy, connected majority did not serve',
  clusterNotRecovered: 'the cluster did not recover after all faults were healed',
  nodeNotRecovered: 'a node did not recover after all faults were healed',
  lateRecovery: 'the cluster needed longer to recover than it declares',
  longOutage: 'the cluster needed minutes to recover',
  lossOfOneNode: 'the cluster did not recover from the loss of one node',
  replicaBehind: 'a replica did not catch up after all faults were healed',
  idleReplicaBehind: 'a replica did not catch up while the healed cluster was idle',
  stoppedAfterDiskError: 'a node stopped serving after a disk error',
  restartAfterDiskError: 'a node needed a restart after a disk error',
  stuckAfterDiskError: 'the cluster was stuck after a disk error that no node reported',
  isolatedLeaderKept: 'the cluster replaces a killed leader, but not one that is cut off',
  endlessShutdown: 'a process did not end after SIGTERM',
  deadlock: 'a node hangs at a lock that is never released',
  protocolNotHealed: 'liveness: the cluster did not recover after all faults were healed',
  protocolNotServing: 'recovery: the cluster did not serve after all faults were healed',
  noFinalSuccess: 'liveness: none of # operations succeeded after all faults were healed',
  pause: 'liveness: from # s on, no operation succeeded for # s, although a majority was healthy',
  unansweredOperations:
    'liveness: from # s on, running nodes left # of # operations without an answer, long after other nodes had stopped',
  leaderChurn:
    'liveness: from # s on, the leader changed # times in # s, although a majority was healthy',

  // Missing evidence, which no bug file has.
  unmetCondition: (id: string): string => `the condition ${id} was not established`,
  undecidedCheck: (checker: string): string => `the check ${checker} had no result`,
  wrongClient: 'operations kept failing because of the client',
  shortWait: 'after a violation, dtest did not wait for a recovery',
  unreadableAssertion: 'a node logged an assertion that dtest cannot read',
  hashesNotCompared: 'the state hashes were not compared',
  leadersNotCompared: 'the leaders were not compared',
  simulatorRefusal: 'the simulator could not run the program',

  // Warnings, and runs without a verdict.
  handledError: (message: string): string => `a node logged an error: ${message}`,
  ignoredLeaderFields: '`leader` returned fields that were ignored',
  growingShard: 'the shard that `leader` returned grew like an applied index',
  lateFault: 'a fault began late',
  outOfMemory: 'the run ended early for lack of memory',
  logEnd: 'the end of a log may explain the run',
  unconfirmed: 'an unfinished run had a suspicion',

  // Failures of a process.
  crash: (reason: string, place?: string): string =>
    `a node crashed${place === undefined ? '' : ` in ${place}`}: ${reason}`,
  serviceExit: (service: string, code: string): string =>
    `the service ${service} exited with code ${code}`,
  fatalSignal: (signal: string, place: string): string => `${signal} in ${place}`,
  failedAssertion: (message: string): string => `an assertion failed: ${message}`,
  loggedFailure: (name: string, message: string): string => `a node logged a ${name}: ${message}`,
  detectorReport: (kind: string, ...places: readonly string[]): string =>
    `${kind} in ${places.join(' and ')}`,
  survivedRuntimeError: (message: string): string => `a node survived a runtime error: ${message}`,
  stoppedAfterRuntimeError: (message: string): string =>
    `a node stopped serving after a runtime error: ${message}`,
} as const;

/**
 * What follows the checker's name in the signature of a verdict that has no examples. `getFailureSignature`
 * masks the values in the arguments.
 */
export const statements = {
  violation: 'a violation',
  noOrder: 'no order of the transactions exists',
  failedProbe: 'the healed and idle cluster failed a probe',
  dataLoss: (report: string, write: string, error: string): string =>
    `data loss: ${report} reported that data is gone, although a ${write} had been acknowledged: ${error}`,
  lastingSplitBrain: (shard: string): string =>
    `split brain: nodes claimed to lead${shard} since # s, and still # s after all faults were healed`,
  lostRequests:
    'the healed cluster loses concurrent requests: in # of # rounds, an operation timed out and then succeeded alone, and no success took over # ms',
  failingOperation: (operation: string): string =>
    `no ${operation} succeeded within # s on the healed and idle cluster`,
  overlappingBudgets: (names: string): string =>
    `the PodDisruptionBudgets ${names} select the pod of a node, so Kubernetes refuses to evict it and every drain blocks; let only one select it`,
  emptyBudget: (name: string): string =>
    `the PodDisruptionBudget ${name} selects no pod, and no other protects the pods that were evicted; correct its selector`,
  'monotonic-reads':
    'broken: it requires that no process read an older value than it had read before',
  'read-your-writes':
    'broken: it requires that no process read an older value than it had written before',
  'monotonic-writes':
    'broken: it requires that every process saw the writes of each process in their order',
  'writes-follow-reads':
    'broken: it requires that every process that saw a write also saw what its writer had read before',
} as const;

/** The first part of `signatures.fatalSignal`. */
export const signalDescriptions: Readonly<Record<string, string>> = {
  SIGSEGV: 'a segmentation fault',
  SIGBUS: 'a bus error',
  SIGFPE: 'an arithmetic error',
  SIGILL: 'an illegal instruction',
  SIGTRAP: 'a trap',
  SIGABRT: 'an abort',
};
