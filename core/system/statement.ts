/*
 * Statements, as the proxies in `worlds/statements/` see them.
 *
 * The local world starts the proxies if `WorldOptions.statements` is true, and then offers them as
 * `Cluster.statements`. Each pair of caller and callee has its own (`statement-routes.ts`), so every
 * statement has a known caller. A node's `roles`, `nodes` and `peers` have their addresses.
 */
import type { NodeId } from '../cluster/node-id.ts';

export type StatementProtocol = 'postgres' | 'mysql' | 'redis' | 'http';

/** `failed`: the server rejects statements until the transaction ends. HTTP is always `idle`. */
export type TransactionState = 'idle' | 'open' | 'failed';

/** The caller of the statements that dtest's own clients send. It is not a valid node ID. */
export const clientCaller = '.clients';

/** The two ends of a proxy. */
export interface StatementRoute {
  readonly protocol: StatementProtocol;
  /** A node, or `.clients` for dtest's own clients. */
  readonly caller: NodeId;
  /** A node, or the name of a role whose server dtest did not start. */
  readonly callee: NodeId;
}

/**
 * One request that has one reply: a Redis command, an HTTP request, or an SQL query. In PostgreSQL,
 * that is a simple query or everything up to a Sync. A query may hold several SQL commands.
 *
 * The handshake of a connection, which has its credentials, is not a statement. Neither is a
 * query that only prepares or describes, or a subscription. Texts are masked, then truncated.
 */
export interface Statement extends StatementRoute {
  /** Unique in the cluster, and increasing in the order in which `before` is called. */
  readonly id: number;
  /** The ID of its connection. */
  readonly connection: number;
  /** On one line: `SELECT * FROM t WHERE id = $1`, `SET order:17 paid`, `POST /orders/17?x=1`. */
  readonly text: string;
  /**
   * The text without literals and parameters: `SELECT * FROM t WHERE id = ?`, `SET order:?`,
   * `POST /orders/?`. In a key or a path, each segment that contains a digit counts as a literal.
   */
  readonly shape: string;
  /** The shape of an SQL query with its aliases numbered: `SELECT _1.name FROM users _1`. */
  readonly canonicalShape?: string;
  /** The values that the text does not show: the bound parameters of a query, or an HTTP body. */
  readonly parameters: readonly (string | null)[];
  readonly access: StatementAccess;
  /** The state of its connection before it. */
  readonly transaction: TransactionState;
  /** The failures that a real server could answer it with, at each moment. */
  readonly failures: Readonly<Record<StatementMoment, readonly StatementFailure[]>>;
  /** Whether it is an HTTP request that the proxy holds completely. */
  readonly canDuplicate: boolean;
  /** The `Idempotency-Key` header of an HTTP request, in lower case. */
  readonly idempotencyKey?: string | undefined;
}

/** Stands for all tables or keys. A statement that is not understood writes it. */
export const everything = '*';

/** What a statement does, as far as its text shows. Triggers, cascades and views are not visible. */
export interface StatementAccess {
  /** `SELECT FOR UPDATE`, `COMMIT`, `HSET`, `POST`. */
  readonly verb: string;
  /** The main table, the first key or the path. It may be empty. */
  readonly target: string;
  /** The beginning of the WHERE clause, with its values: `id = 17`. It may be empty. */
  readonly condition: string;
  /** Tables without their schema, or keys. An HTTP request reads or writes everything. */
  readonly reads: readonly string[];
  /** COMMIT and EXEC have those of their transaction, which they make visible. */
  readonly writes: readonly string[];
  readonly locks: readonly string[];
}

/** Returns a text that is equal for statements that differ only in their values and aliases. */
export function getCanonicalShape({ shape, canonicalShape = shape }: Statement): string {
  return canonicalShape;
}

type Accessor = Pick<Statement, 'callee' | 'access'>;

/** Whether the order of two statements may matter: one writes or locks what the other uses. */
export function isConflicting(one: Accessor, other: Accessor): boolean {
  if (one.callee !== other.callee) return false;
  return affects(one.access, other.access) || affects(other.access, one.access);
}

function affects({ writes, locks }: StatementAccess, other: StatementAccess): boolean {
  const used = [...other.reads, ...other.writes, ...other.locks];
  return [...writes, ...locks].some((name) =>
    used.some((each) => each === name || each === everything || name === everything),
  );
}

export interface StatementReply {
  /** `INSERT 0 1`, `ERROR 23505: duplicate key value…`, `OK`, `(nil)`, `201 Created`. */
  readonly summary: string;
  /** The rows returned or changed. In Redis, the elements of a collection; 0 for nil, else 1. */
  readonly rows?: number;
  /** The SQLSTATE, the first word of a Redis error, or an HTTP status of 400 or more. */
  readonly error?: string;
  /** Whether it changed data or may have, even if that is not committed yet. */
  readonly hasChanged: boolean;
  /** Whether a change became durable, or an effect such as a POST request left the caller. */
  readonly isCommitPoint: boolean;
  /** Of the bytes that the server sent. */
  readonly checksum?: number | undefined;
  /** The state of the connection after the statement. */
  readonly transaction: TransactionState;
}

/** `before`: the server has not seen the statement. `after`: the caller has not seen the reply. */
export type StatementMoment = 'before' | 'after';

/**
 * - `failover`: an SQL server ends the session. Redis answers LOADING or NOSCRIPT, only `before`. An
 *   HTTP gateway answers 503 `before`, and 502 `after`.
 * - `conflict`, only `before`: a serialization failure or a deadlock, or nil from EXEC after WATCH.
 * - `read-only`, only `before`: Redis has become a replica, and refuses the connection's writes.
 *
 * The server's transaction is aborted or rolled back, as it would be by the real error.
 */
export type StatementFailure = 'failover' | 'conflict' | 'read-only';

/** What a proxy does in place of passing a statement or its reply on at once. */
export type StatementAction =
  /** Ends both connections. The caller receives RST (`reset`) or FIN (`close`). */
  | { readonly kind: 'reset' | 'close' }
  | { readonly kind: 'fail'; readonly failure: StatementFailure }
  | { readonly kind: 'delay'; readonly delayMs: number }
  /** Sends a copy first and discards its reply, as a gateway that retries does. Only `before`. */
  | { readonly kind: 'duplicate' };

/** Undefined lets the statement or its reply pass, as does an action that is impossible there. */
export type StatementDecision = StatementAction | undefined;

/**
 * Decides what happens at each statement. The proxy holds the statement or the reply until the
 * promise resolves, however long that takes. A connection has one statement at a time: the next
 * one of a pipeline reaches `before` once the previous reply has been delivered.
 *
 * Every `before` is followed by exactly one `after` or `onLost` of the same interceptor, even if
 * another has been set since. To kill the caller at a statement, kill it and then return `reset`;
 * otherwise what it has already sent is still delivered. An exception resets the connection, and
 * is thrown again when the cluster is disposed of.
 */
export interface StatementInterceptor {
  before?(statement: Statement): StatementDecision | Promise<StatementDecision>;
  /**
   * Also called for the error of a `fail` that leaves the connection open. The caller may already
   * have the beginning of a reply that is large or streamed, but never its end. For HTTP, it is
   * called when the status line and the headers have arrived.
   */
  after?(
    statement: Statement,
    reply: StatementReply,
  ): StatementDecision | Promise<StatementDecision>;
  /** The connection ended before the reply arrived, perhaps by an action or while `before` held it. */
  onLost?(statement: Statement): void;
}

/** An open connection through a proxy. */
export interface StatementConnection extends StatementRoute {
  readonly id: number;
  readonly transaction: TransactionState;
  /** PostgreSQL's process ID, as in `pg_stat_activity`, or MySQL's connection ID. */
  readonly backendPid?: number;
  /** The intercepted statement in progress. It is held at a moment, or the server has it (`sent`). */
  readonly pending?: { readonly statement: Statement; readonly phase: StatementMoment | 'sent' };
}

/** Connections that a proxy forwards without seeing their statements. */
export interface OpaqueConnections extends StatementRoute {
  /** A clause, such as `the connection is encrypted`. */
  readonly reason: string;
  /** How many there have been, including those that have ended. */
  readonly count: number;
}

/** The statement proxies of a cluster. */
export interface StatementProxies {
  /** The pairs of caller and callee that have a proxy. */
  readonly routes: readonly StatementRoute[];
  /** Replaces the interceptor; null clears it. Without one, the proxies only forward. */
  intercept(interceptor: StatementInterceptor | null): void;
  /** Lists the connections that have an open or failed transaction, or a pending statement. */
  listBusyConnections(): readonly StatementConnection[];
  /** @internal Lists the other connections whose statements the proxies see. */
  listIdleConnections(): readonly StatementConnection[];
  /** Ends a connection with FIN now, whether or not it has a pending statement. */
  closeConnection(id: number): void;
  listOpaqueConnections(): readonly OpaqueConnections[];
  /**
   * Returns the proxy through which dtest's clients call a callee as `clientCaller`, or undefined
   * if it has none. Without `clientStatements`, `Node.addresses` bypasses the proxies, which suits
   * probes and assertions.
   */
  getClientAddress(callee: NodeId): { readonly host: string; readonly port: number } | undefined;
}
