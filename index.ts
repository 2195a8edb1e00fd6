// Declarations that this reaches mention `Disposable`, which a program's own settings may leave out.
/// <reference lib="esnext.disposable" preserve="true" />

import './core/host/node-version.ts';

/**
 * What `import … from 'dtest'` gives. Each call loads its parts when it is made, so that a configuration
 * file, which imports this too, costs next to nothing.
 */
export { type ModelDefinition, defineModel } from './checkers/models/define-model.ts';
export type { MappedOutcome, MappingFunction } from './histories/mapping/mapping-function.ts';
export type { Mapping } from './histories/mapping/mapping.ts';
export type { Model, ModelEntry, ModelOperation, Versioning } from './checkers/models/model.ts';
export type { VersionHint, VersionedRead, VersionedWrite } from './checkers/models/versioning.ts';
export { type Channel, channel, closed } from './core/concurrent/channel.ts';
export { type Mutex, mutex } from './core/concurrent/mutex.ts';
export {
  type ConcurrencyOptions,
  forEachConcurrent,
} from './core/concurrent/for-each-concurrent.ts';
export type { Json, JsonObject } from './core/json.ts';
export type { Rng } from './core/math/rng.ts';
export type {
  FinalState,
  KeyRead,
  OperationDraw,
  Probe,
  Workload,
  WorkloadDefinition,
  WorkloadOptions,
} from './core/workload/workload.ts';
export type { SmokeProblem, SmokeSession, SmokeTest } from './core/workload/smoke-test.ts';
export type { FaultCounts, GeneratorContext, OpGenerator } from './core/workload/generator.ts';
export { generators } from './workloads/generators/index.ts';
export type { Checker } from './core/verdict/checker.ts';
export {
  type CheckerDefinition,
  type CheckerResult,
  defineChecker,
} from './checkers/define-checker.ts';
export {
  type FaultEvent,
  type HistoryEvent,
  type Key,
  type Op,
  type OpEvent,
  type Outcome,
  isFaultEvent,
} from './core/history/event.ts';
export { type History, type Operation, historyOf, operationsOf } from './core/history/history.ts';
export type { Fault, FaultContext, FaultTime, Nemesis } from './core/faults/nemesis.ts';
export type { Statement, StatementAction, StatementMoment } from './core/system/statement.ts';
export type { FaultCluster, FaultNode } from './core/faults/fault-cluster.ts';
export type { DiskFault, Link, LinkImpairments } from './core/cluster/cluster.ts';
export type { NodeId } from './core/cluster/node-id.ts';
export type { Plan, Results } from './core/run/run.ts';
export type { Validity, Verdict } from './core/verdict/verdict.ts';
export type { CampaignSummary } from './core/run/campaign-summary.ts';
export type { Comparison } from './core/run/comparison.ts';
export {
  type Command,
  type Leadership,
  type RoleDefinition,
  type SystemDefinition,
  type Variables,
  defineSystem,
} from './systems/custom/definition.ts';
export type { ApiDefinition } from './systems/custom/api/definition.ts';
export type {
  BodyPattern,
  ResponseRule as Condition,
  ResponseRules as Conditions,
  ResponsePattern,
  ServiceResponse,
} from './systems/custom/clients/response-rules.ts';
export {
  type GrpcCall,
  type GrpcOperation,
  type GrpcOptions,
  grpc,
} from './systems/custom/clients/grpc.ts';
export {
  type HttpOperation,
  type HttpOptions,
  type HttpRequest,
  http,
} from './systems/custom/clients/http-requests.ts';
export { DefiniteFailure } from './core/history/definite-failure.ts';
export { type ClientTarget, DataLoss, type Operations } from './systems/custom/operations.ts';
export type {
  Endpoint,
  NamedNode,
  Peer,
  QueryTarget,
  RoleEndpoint,
  SetupTarget,
  StartingNode,
  Target,
} from './systems/custom/peer.ts';
export { type DatabaseOptions, mysql, postgres, redis } from './systems/databases/roles.ts';
export { secret } from './systems/custom/secret.ts';
export { program } from './systems/custom/clients/program.ts';
export {
  type TcpOptions,
  type TextOperation,
  resp,
  shell,
  tcp,
} from './systems/custom/clients/text-requests.ts';
export type { TlsOptions } from './systems/custom/tls-options.ts';
export type {
  Effect,
  Input,
  Protocol,
  ProtocolEffect,
  ProtocolOptions,
  ProtocolStatus,
  Reply,
  Request,
} from './core/protocol/protocol.ts';
export {
  type ProtocolDefinition,
  defineProtocol,
} from './bundled/protocols/custom/define-protocol.ts';
export { type NodeDefinition, defineNode } from './bundled/async-node/define-node.ts';
export type { NodeConnection, NodeEnv } from './bundled/async-node/env.ts';
export type { Progress } from './runner/test.ts';
export { defineWorkload } from './workloads/define-workload.ts';
export type { CheckOptions, CheckResult, UnreadableFile } from './commands/check/check.ts';
export type { CheckedFile } from './commands/check/check-source.ts';
export type { BenchOptions, BenchResult } from './commands/bench/run/bench.ts';
export type { BenchStep } from './commands/bench/run/progress.ts';
export type { CampaignOptions } from './commands/campaign/campaign.ts';
export type { WorkerResult, WorkerOptions, WorkerStep } from './commands/campaign/queue/worker.ts';
export type { MergeOptions, MergeStep } from './commands/campaign/merge/merge.ts';
export type { CompareOptions, CompareResult } from './commands/bench/compare/command/compare.ts';
export type { CampaignStep } from './commands/campaign/simulate-seeds.ts';
export { type DtestConfig, defineConfig } from './plan/define-config.ts';
export { type TestResult, assertPassed } from './reports/assert-passed.ts';
export { UsageError } from './core/failure.ts';
export { type NemesisDefinition, defineNemesis } from './systems/custom/faults/define-nemesis.ts';
export type { NemesisContext, NemesisNode } from './systems/custom/faults/nemesis-context.ts';
export type { DataFiles } from './core/cluster/real-node.ts';
export type { MembershipHooks } from './systems/custom/faults/administration.ts';
export type { ExploreOptions } from './commands/explore/explore.ts';
export type { RequestList, Scenario } from './commands/explore/scenario.ts';
export type { Exploration } from './core/run/exploration.ts';
export type { ReplayOptions, ReplayResult } from './commands/replay/replay.ts';
export type { RememberOptions, RememberResult } from './commands/remember/remember.ts';
export type { RememberStep } from './commands/remember/measure-bug.ts';
export type { ScheduledFault } from './plan/fault-schedule.ts';
export type { RunResult } from './commands/shared/runs/run-result.ts';
export type { RunOptions } from './commands/run/run.ts';
export type { ShrinkOptions } from './commands/shrink/shrink.ts';
export { type ClientTurn, type Clients, recordClients } from './commands/check/record-clients.ts';
export type { TryCheck as Finding } from './commands/try/try-check.ts';
export type { RunFinding } from './core/verdict/finding.ts';
export type { TryResult, TryOptions } from './commands/try/try-system.ts';
export type { ProgressOptions } from './plan/options/progress-options.ts';

export const check: typeof import('./commands/check/check.ts').check = async (call) =>
  (await import('./commands/check/check.ts')).check(call);

export const run: typeof import('./commands/run/run.ts').run = async (call) =>
  (await import('./commands/run/run.ts')).run(call);

export const explore: typeof import('./commands/explore/explore.ts').explore = async (...call) =>
  (await import('./commands/explore/explore.ts')).explore(...call);

export const replay: typeof import('./commands/replay/replay.ts').replay = async (call) =>
  (await import('./commands/replay/replay.ts')).replay(call);

export const remember: typeof import('./commands/remember/remember.ts').remember = async (call) =>
  (await import('./commands/remember/remember.ts')).remember(call);

export const shrink: typeof import('./commands/shrink/shrink.ts').shrink = async (call) =>
  (await import('./commands/shrink/shrink.ts')).shrink(call);

export const campaign: typeof import('./commands/campaign/campaign.ts').campaign = async (call) =>
  (await import('./commands/campaign/campaign.ts')).campaign(call);

export const merge: typeof import('./commands/campaign/merge/merge.ts').merge = async (call) =>
  (await import('./commands/campaign/merge/merge.ts')).merge(call);

export const worker: typeof import('./commands/campaign/queue/worker.ts').worker = async (call) =>
  (await import('./commands/campaign/queue/worker.ts')).worker(call);

export const bench: typeof import('./commands/bench/run/bench.ts').bench = async (call) =>
  (await import('./commands/bench/run/bench.ts')).bench(call);

export const compare: typeof import('./commands/bench/compare/command/compare.ts').compare = async (
  call,
) => (await import('./commands/bench/compare/command/compare.ts')).compare(call);

export const trySystem: typeof import('./commands/try/try-system.ts').trySystem = async (call) =>
  (await import('./commands/try/try-system.ts')).trySystem(call);
