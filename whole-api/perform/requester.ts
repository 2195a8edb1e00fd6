// Sends the requests of the workload `api`, one at a time, and records them. A race has two such clients.
import {
  type ApiAnswer,
  type ApiConnection,
  type ApiDriver,
  apiOps,
  isAccepted,
} from '../../core/api/description.ts';
import type { ScriptedRequest } from '../../core/api/script.ts';
import {
  type Exchange,
  followReference,
  isReference,
  listReferences,
} from '../observations/transcript.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import type { Outcome } from '../../core/history/event.ts';
import { type Json, isObject } from '../../core/json.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import type { RunContext } from '../../runner/run-context.ts';

const maxRecordedLength = 300;

export class Requester implements Disposable {
  readonly exchanges = new Map<number, Exchange>();
  readonly #run: RunContext;
  readonly #driver: ApiDriver;
  readonly #connections = new Map<Node, ApiConnection>();
  readonly #timeoutMs: number;
  /** The number of processes that the history has, from all clients. */
  readonly #processes: { count: number };
  /** After an indeterminate request, the client continues as a new process. */
  #process: number;

  constructor(
    run: RunContext,
    driver: ApiDriver,
    { timeoutMs = run.test.plan.timeoutMs, processes = { count: 0 } } = {},
  ) {
    this.#run = run;
    this.#driver = driver;
    this.#timeoutMs = timeoutMs;
    this.#processes = processes;
    this.#process = processes.count++;
  }

  /** Returns a further client, with connections of its own. */
  fork(timeoutMs: number): Requester {
    return new Requester(this.#run, this.#driver, { timeoutMs, processes: this.#processes });
  }

  connect(node: Node): ApiConnection {
    const { clock } = this.#run.test;
    const connection =
      this.#connections.get(node) ??
      this.#driver.connect(node, { clock, timeoutMs: this.#timeoutMs });
    this.#connections.set(node, connection);
    return connection;
  }

  /** Whether every answer to which a request refers exists. */
  canSend({ args }: ScriptedRequest): boolean {
    return listReferences(args).every(
      (each) => followReference(each, this.exchanges) !== undefined,
    );
  }

  async send(node: Node, request: ScriptedRequest, kind: keyof typeof apiOps): Promise<ApiAnswer> {
    const { recorder } = this.#run;
    const resolved = { operation: request.operation, args: this.#resolve(request.args) };
    const op = { op: apiOps[kind], value: excerpt(this.#driver.format(resolved)) };
    const call = { process: this.#process, op, node: node.id, stage: undefined };
    recorder.invocation(call, undefined);
    const answer = await this.connect(node).send(resolved);
    const outcome = toOutcome(answer, kind);
    recorder.completion(call, outcome);
    if (outcome.phase === 'info') this.#process = this.#processes.count++;
    return answer;
  }

  /** Keeps the answers to a request for the transcript, and for later references. */
  keep(request: ScriptedRequest, answers: readonly ApiAnswer[]): void {
    const resolved = { ...request, args: this.#resolve(request.args) };
    const text = this.#driver.format(resolved);
    this.exchanges.set(request.id, { text, command: this.#driver.toCommand(resolved), answers });
  }

  /** A connection to a node that has lost power would time out. */
  disconnect(): void {
    for (const connection of this.#connections.values()) connection[Symbol.dispose]();
    this.#connections.clear();
  }

  [Symbol.dispose](): void {
    this.disconnect();
  }

  #resolve(args: Json | undefined): Json {
    if (isReference(args)) return followReference(args, this.exchanges) ?? null;
    if (Array.isArray(args)) return (args as readonly Json[]).map((each) => this.#resolve(each));
    if (!isObject(args)) return args ?? null;
    return Object.fromEntries(
      Object.entries(args).map(([name, part]) => [name, this.#resolve(part)]),
    );
  }
}

/** Any answer to a read is a result, also that an object does not exist. */
function toOutcome(answer: ApiAnswer, kind: keyof typeof apiOps): Outcome {
  const { status, body } = answer;
  const text = excerpt(`${status === 0 ? '' : `${status} `}${JSON.stringify(body)}`);
  if (kind === 'read' ? status !== 0 : isAccepted(answer)) return { phase: 'ok', value: text };
  if (status > 0 && status < 500) return { phase: 'fail', reason: 'refused', error: text };
  const reason = status === 0 ? 'timeout' : 'unclear';
  return kind === 'read'
    ? { phase: 'fail', reason, error: text }
    : { phase: 'info', reason, error: text };
}

/** A history keeps the values of operations unmasked, so the secrets must go here. */
function excerpt(text: string): string {
  const masked = maskSecrets(text.slice(0, 4 * maxRecordedLength));
  return masked.length > maxRecordedLength
    ? `${masked.slice(0, maxRecordedLength).toWellFormed()}…`
    : masked;
}
