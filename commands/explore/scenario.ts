import type { Json } from '../../core/json.ts';
import type { RoleEndpoint } from '../../systems/custom/peer.ts';

/**
 * A test that `explore` runs many times, and that must pass under every fault. `Role` has the names
 * of the system's roles.
 */
export type Scenario<Role extends string = string> = (
  context: ScenarioTools & Readonly<Record<Role, ScenarioRole>>,
) => unknown;

/**
 * A scenario without assertions. dtest races the requests in pairs, gives each of them faults, and
 * compares their outcome with that of serial runs: who succeeded, rows, Redis keys and calls to other roles.
 */
export interface RequestList<Role extends string = string, Fixture = unknown> {
  /** Runs once. Every case starts from the data that it leaves, and each request gets its result. */
  readonly prepare?: (context: Parameters<Scenario<Role>>[0]) => Fixture | Promise<Fixture>;
  /**
   * Each returns its response. It counts as refused if it throws, or returns `false`, `{ ok: false }`
   * or a `status` of 400 or more. A redirect succeeds, unless a copy of it has `ok: false`.
   */
  readonly requests: Readonly<
    Record<string, (context: Parameters<Scenario<Role>>[0], fixture: Fixture) => unknown>
  >;
  /** What is not compared: tables, columns such as `users.visits`, roles, or keys and calls such as `cache:rate:?`. Default: none. */
  readonly ignore?: readonly string[];
  /** The requests for which wrong rows after a fault are a failure instead of a warning. Default: none. */
  readonly atomic?: readonly string[];
  /** Known findings that do not fail, as they are printed: `[order, order] extra charges`. Default: none. */
  readonly accept?: readonly string[];
  /** The requests that change nothing by design, although their method is POST. Default: none. */
  readonly readOnly?: readonly string[];
  /** Whether the application's processes are restarted before each case. Default: if their memory changes what a request does. */
  readonly restart?: boolean;
}

/** What a scenario receives besides its roles. */
export interface ScenarioTools {
  /** A number below 2³¹ that no other case has. Use it in every key, so that cases share no data. */
  readonly id: number;
  /**
   * Repeats a check until it neither throws nor returns `false`, `0` or `null`, and resolves with its result. Default
   * timeout: the option `timeout`.
   */
  readonly eventually: <Result>(
    check: () => Result | Promise<Result>,
    options?: { readonly timeout?: string },
  ) => Promise<Result>;
  /**
   * Runs functions as concurrent requests, whose statements dtest interleaves. Resolves as
   * `Promise.allSettled` does, but rejects if an assertion fails. Calls of `request` do not need it.
   */
  readonly concurrently: <Result>(
    ...requests: readonly (() => Promise<Result>)[]
  ) => Promise<PromiseSettledResult<Result>[]>;
  /** Runs the preparation of a case without faults or interleavings, and resolves with its result. */
  readonly prepare: <Result>(work: () => Result | Promise<Result>) => Promise<Result>;
  /**
   * Like `prepare`, but only in the first run of the scenario. Later runs get the same result, so they
   * must call `once` in the same order.
   */
  readonly once: <Result>(work: () => Result | Promise<Result>) => Promise<Result>;
  /** Waits until killed or paused processes are back, and runs final checks without faults. */
  readonly check: <Result>(work: () => Result | Promise<Result>) => Promise<Result>;
  /** Registers a function that runs without faults after the case, for example to close a pool. */
  readonly defer: (cleanUp: () => unknown) => void;
}

/** A role as a scenario sees it. Its address leads through the proxy, where faults occur. */
export interface ScenarioRole extends RoleEndpoint {
  /**
   * Sends an HTTP request such as `POST /orders {"key": 1}` to the role's next node. It never rejects
   * because of a fault. `retries` repeats it after a broken connection or a status of 500 or more.
   */
  readonly request: (
    text: string,
    options?: {
      readonly headers?: Readonly<Record<string, string | number>>;
      readonly retries?: number;
    },
  ) => Promise<ScenarioResponse>;
  /** Creates a client that keeps cookies, and adds these headers to each request. */
  readonly session: (options?: {
    readonly headers?: ScenarioSession['headers'];
  }) => ScenarioSession;
  /** Runs SQL on a `postgres()` or `mysql()` role without faults, and resolves with the rows. */
  readonly query: <Row = Record<string, unknown>>(
    sql: string,
    parameters?: readonly unknown[],
  ) => Promise<Row[]>;
  /** Runs a command on a `redis()` role without faults, and resolves with the reply. */
  readonly command: (name: string, ...args: readonly (string | number)[]) => Promise<unknown>;
}

/** One user of an application. It stays usable in later cases. */
export interface ScenarioSession extends Pick<ScenarioRole, 'request'> {
  /** Sent with each request. Add a token here after a login. */
  readonly headers: Record<string, string | number>;
  /** The values that responses have set, by name. */
  readonly cookies: Map<string, string>;
}

export interface ScenarioResponse {
  /** Whether the status is 2xx. If not, the request may still have taken effect. */
  readonly ok: boolean;
  /** 0 if there was no response. */
  readonly status: number;
  /** By name in lower case. */
  readonly headers: {
    readonly [name: string]: string | string[] | undefined;
    readonly location?: string | undefined;
    readonly 'set-cookie'?: string[] | undefined;
  };
  /** The parsed JSON, or else the text. Without a response, the error. */
  readonly body: Json;
}
