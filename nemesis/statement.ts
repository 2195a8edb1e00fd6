import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { Fault, FaultTime, Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { Statement, StatementAction, StatementMoment } from '../core/system/statement.ts';
import { chooseAllowance, chooseAmount } from './intensity.ts';
import { findStatementAction, resolveStatementFault } from './statement-actions.ts';
import { countHits, recordHit, reportHits } from './statement-log.ts';
import { type FaultParameters, type View, chooseOne, formatNodes, getNode } from './targets.ts';

/** What each variant does, as the end of a sentence about the caller. */
const effects: Readonly<Record<string, string>> = {
  reset: 'loses connections (RST) at statements',
  fin: 'loses connections (FIN) at statements',
  failover: 'gets failover errors at statements',
  conflict: 'gets conflicts or deadlocks at statements',
  delay: 'is delayed at statements',
  kill: 'killed at a statement',
  pause: 'paused at a statement',
};

const variants = Object.keys(effects);
const sweepIntervalsMs = [250, 500, 1000];
const delaysMs = [100, 500, 2000];
const idleCloseDelayMs = 20;
/** A transaction of five statements has ten moments. */
const maxSkippedMoments = 9;

/** Without `callers` or `callees`, a fault covers all. It has either `sweepMs` or `skipped`. */
type StatementData = Readonly<{
  callers?: readonly NodeId[];
  callees?: readonly NodeId[];
  skipped?: number;
  sweepMs?: number;
  delayMs?: number;
}>;

/** Disturbs the calls of one node, each time before a statement is sent or after it took effect. */
export const statement: Nemesis<StatementData> = {
  name: 'statement',
  summary:
    'before or after the statements of a node to a database or another service: ends the connection, fails or delays the statement, or kills or pauses the node',
  variantSummaries: {
    reset: 'the connection ends with RST',
    fin: 'the connection ends with FIN; `close` is another name for this variant',
    failover:
      'an SQL session ends with `57P01` or 1053, a Redis command gets `LOADING` or `NOSCRIPT`, and an HTTP request gets 503 or 502',
    conflict:
      'an SQL statement gets a serialization failure or a deadlock, if its isolation level allows one there, and an `EXEC` after `WATCH` returns nil',
    delay: 'the statement or its reply arrives late',
    kill: 'the caller is killed',
    pause: 'the caller is paused until the fault ends',
  },
  details: [
    'A fault hits a statement either before the server has seen it, or after it took effect but before the caller has the reply. To limit the fault to the calls from one role to another, name both, as in `statement:reset:web/db`.',
    'A node finds the addresses of its proxies in `roles`, `nodes` and `peers`. A call to any other address bypasses the proxies, and so does a call within a role. The proxies need neither root nor network namespaces. The database may run in a container if you pass its URL to `postgres()`, `mysql()` or `redis()`.',
    'The proxy cannot decode a connection that is encrypted or compressed, or that uses HTTP/2 or WebSocket. It forwards such a connection without faults, and prints a warning.',
    "The proxy of an SQL role declines TLS, so a driver that only prefers TLS continues in clear text. If the role's `url` has a TLS option such as `sslmode=require`, the proxy lets TLS pass through, and dtest cannot see the statements. If MariaDB's C connector fails with error 2026, turn off its verification of certificates for the test.",
    "MySQL needs TLS for the first login of a user, so dtest makes that login itself for the user in the role's `url`. If your application logs in as another user and gets error 2061, log in as that user once in `setup`.",
    'dtest finds the tables of an SQL statement in its text. It misses the effects of triggers and cascades, and the tables behind a view.',
  ],
  variants,
  selection: {
    resolveVariant: resolveStatementFault,
    minorityVariants: variants,
    betweenRoles: { variants, defaults: variants },
  },
  requires: {
    mechanisms: ['intercept-statements'],
    prerequisites: 'roles that call each other',
    intercepts: 'nodes',
  },
  unsupportedReason: explainNoProxies,
  choose(variant, context) {
    const { named = context.nodes, peers, routes, rng } = context;
    const isCaller = (node: NodeId): boolean =>
      routes?.some(({ caller }) => caller === node) ?? true;
    const targets = named.every(isCaller) ? chooseOne(context) : null;
    if (targets === null) return null;
    const isOnce = variant === 'kill' || variant === 'pause';
    const data = {
      callers: targets,
      ...(peers === undefined ? {} : { callees: peers }),
      ...(isOnce
        ? { skipped: rng.int(0, maxSkippedMoments) }
        : { sweepMs: chooseAllowance(context, sweepIntervalsMs) }),
      ...(variant === 'delay' ? { delayMs: chooseAmount(context, delaysMs) } : {}),
    };
    const summary = describeEffect({ variant, targets, data }, context);
    return { kind: 'statement', variant, targets, summary, data };
  },
  describe: describeEffect,
  inject: () => Promise.resolve({}),
  async sustain(fault, cluster, time) {
    await (fault.data.sweepMs === undefined ? stopCaller : sweep)(fault, cluster, time);
    return { faultedStatements: countHits(fault) };
  },
  async heal(fault, cluster) {
    for (const node of countHits(fault) > 0
      ? fault.targets.map((id) => getNode(cluster, id))
      : []) {
      if (fault.variant === 'kill') await node.start();
      if (fault.variant === 'pause') await node.resume?.();
    }
    return reportHits(fault, cluster);
  },
};

/** Delivers HTTP requests twice, as a gateway does that retries after a timeout. */
export const duplicate: Nemesis<StatementData> = {
  name: 'duplicate',
  summary:
    'delivers HTTP requests from clients and other roles twice, and discards the first response',
  details: [
    "The requests of dtest's own clients are delivered twice too. Use this fault only if they are meant to be idempotent, because a correct system would otherwise apply them twice and fail the check.",
  ],
  variants: ['request'],
  selection: { minorityVariants: ['request'] },
  requires: {
    mechanisms: ['intercept-statements'],
    prerequisites: 'nodes that serve HTTP/1.1 without TLS',
    intercepts: 'all',
  },
  unsupportedReason: explainNoProxies,
  choose(variant, context) {
    const { named = context.nodes, routes } = context;
    const callees = named.filter(
      (node) =>
        routes?.some(({ protocol, callee }) => protocol === 'http' && callee === node) ?? true,
    );
    if (callees.length === 0) return null;
    const data = { callees, sweepMs: chooseAllowance(context, sweepIntervalsMs) };
    const summary = describeDuplicates({ variant, targets: [], data }, context);
    return { kind: 'duplicate', variant, targets: [], summary, data };
  },
  describe: describeDuplicates,
  inject: () => Promise.resolve({}),
  async sustain(fault, cluster, time) {
    await sweep(fault, cluster, time);
    return { faultedStatements: countHits(fault) };
  },
  heal: (fault, cluster) => Promise.resolve(reportHits(fault, cluster)),
};

function describeEffect({ variant, targets }: FaultParameters, { leader }: View): string {
  return `${formatNodes(targets, leader)} ${effects[variant] ?? variant}`;
}

function describeDuplicates({ data }: FaultParameters<StatementData>, { leader }: View): string {
  return `requests to ${formatNodes(data.callees ?? [], leader)} duplicated`;
}

function explainNoProxies({ statements }: FaultCluster): string | null {
  return statements === undefined ? 'the cluster has no statement proxies' : null;
}

/** Decides at each moment of the statements that a fault covers, until its time is over. */
function intercept(
  { data }: Fault<StatementData>,
  { statements }: FaultCluster,
  { signal }: FaultTime,
  decide: (
    statement: Statement,
    moment: StatementMoment,
  ) => StatementAction | undefined | Promise<StatementAction | undefined>,
): Disposable {
  const { callers, callees } = data;
  const at = (moment: StatementMoment) => (each: Statement) => {
    const isCovered =
      callers?.includes(each.caller) !== false && callees?.includes(each.callee) !== false;
    return isCovered && !signal.aborted ? decide(each, moment) : undefined;
  };
  statements?.intercept({ before: at('before'), after: at('after') });
  return { [Symbol.dispose]: () => statements?.intercept(null) };
}

/**
 * Hits both moments of every shape of statement once, and starts again after an interval without a
 * new one. A rare statement is then as certain to be hit as a frequent one, and a retry gets further
 * than the attempt before it. Each hit may use up a request, and lost replies reveal the most, so
 * the first sweep of a fault that ends connections has only those.
 */
async function sweep(
  fault: Fault<StatementData>,
  cluster: FaultCluster,
  time: FaultTime,
): Promise<void> {
  const { clock, signal } = time;
  const counts = new Map<string, number>();
  let isAfterOnly = fault.variant === 'reset' || fault.variant === 'fin';
  const locate = createLocator();
  using _ = intercept(fault, cluster, time, (each, moment) => {
    const position = `${moment} ${locate(each, moment)}`;
    const action = findAction(fault, each, moment);
    if (action === undefined || (isAfterOnly && moment === 'before')) return undefined;
    const count = counts.get(position) ?? 0;
    const hasTwoForms = moment === 'after' && action.kind === 'close';
    if (count >= (hasTwoForms ? 2 : 1)) return undefined;
    counts.set(position, count + 1);
    recordHit(fault, { statement: each, moment });
    if (hasTwoForms && count === 0) {
      // A driver takes other paths if it notices the end between two statements.
      const close = (): void => cluster.statements?.closeConnection(each.connection);
      void clock.sleep(idleCloseDelayMs, signal).then(close);
      return undefined;
    }
    // A delay must not outlast the fault.
    if (action.kind === 'delay') return clock.sleep(action.delayMs, signal).then(() => undefined);
    return action;
  });
  while (!signal.aborted) {
    const earlier = countHits(fault);
    await clock.sleep(fault.data.sweepMs ?? 0, signal);
    if (countHits(fault) > earlier || counts.size === 0) continue;
    counts.clear();
    isAfterOnly = false;
  }
}

/** Names a statement by its shape and, in a transaction, by that of its predecessor, which may be the same. */
function createLocator(): (statement: Statement, moment: StatementMoment) => string {
  const shapes = new Map<number, readonly [previous: string, current: string]>();
  return ({ connection, callee, shape, transaction }, moment) => {
    const [previous = '', current = ''] = shapes.get(connection) ?? [];
    const predecessor = moment === 'after' ? previous : transaction === 'idle' ? '' : current;
    shapes.set(connection, [predecessor, shape]);
    return JSON.stringify([callee, predecessor, shape]);
  };
}

/** Returns undefined if the variant is impossible there. */
function findAction(
  { kind, variant, data }: Fault<StatementData>,
  at: Statement,
  moment: StatementMoment,
): StatementAction | undefined {
  if (variant === 'delay') return { kind: 'delay', delayMs: data.delayMs ?? 0 };
  return findStatementAction(kind === 'duplicate' ? kind : variant, at, moment);
}

/** Kills or pauses the caller at one moment, and holds that statement until the time is over. */
async function stopCaller(
  fault: Fault<StatementData>,
  cluster: FaultCluster,
  time: FaultTime,
): Promise<void> {
  const isKill = fault.variant === 'kill';
  const reached = Promise.withResolvers<NodeId>();
  const released = Promise.withResolvers<StatementAction | undefined>();
  let remaining = fault.data.skipped ?? 0;
  using _ = intercept(fault, cluster, time, (each, moment) => {
    if (countHits(fault) > 0 || remaining-- > 0) return undefined;
    recordHit(fault, { statement: each, moment });
    reached.resolve(each.caller);
    return released.promise;
  });
  const caller = await Promise.race([reached.promise, time.over]);
  if (caller === undefined) return;
  const node = getNode(cluster, caller);
  try {
    if (isKill) await node.kill().finally(() => released.resolve({ kind: 'reset' }));
    else await node.pause?.();
    await time.over;
  } finally {
    released.resolve(undefined);
  }
}
