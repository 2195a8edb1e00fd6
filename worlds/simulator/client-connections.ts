import type { NodeId } from '../../core/cluster/node-id.ts';
import type { IndeterminateReason } from '../../core/history/reason.ts';
import type { Rng } from '../../core/math/rng.ts';
import { type Client, newClient } from '../../bundled/server/resp/command.ts';
import { planCommand } from '../../bundled/server/resp/commands.ts';
import type { RespResult, RespConnection, RespCommand } from '../../core/wire/resp-connection.ts';
import { type ReplyParser, type RespReply, createReplyParser } from '../../core/wire/resp-reply.ts';
import { encodeLatin1, decodeLatin1 } from './byte-strings.ts';
import { type MachineState, whileUp } from './machine-state.ts';
import { sampleMs } from './environment.ts';

/** Client connections to one machine. Like TCP, they are ordered and lossless. */
export interface ClientConnections {
  /** Connects. Rejects if the server is not listening. */
  readonly dial: (timeoutMs: number, name?: string) => Promise<RespConnection>;
}

interface Connection {
  readonly machine: MachineState;
  /** All open connections of the machine, including this one. */
  readonly openConnections: Set<Connection>;
  readonly rng: Rng;
  readonly client: Client;
  readonly replies: ReplyParser;
  closed: string | null;
  waiting: ((result: RespResult) => void) | null;
  /** Ids of the requests that await a reply. */
  readonly inFlight: Set<number>;
}

/** Creates the simulated connections from clients to one machine. */
export function createClientConnections(machine: MachineState): ClientConnections {
  const { rng, simulation } = machine.options;
  const open = new Set<Connection>();
  let dialled = 0;
  /**
   * Connection count per client. Each client has separate random streams, independent of other
   * clients.
   */
  const dials = new Map<string, number>();
  // The kernel closes a process's connections when it exits.
  machine.onEnd.push(() => {
    for (const connection of open)
      afterNetworkDelay(connection, () =>
        closeConnection(connection, 'disconnected', 'the server closed the connection'),
      );
  });
  return {
    async dial(timeoutMs, name = 'nobody') {
      const dial = (dials.get(name) ?? 0) + 1;
      dials.set(name, dial);
      const connectionRng = rng.split(`connection ${dial} of ${name}`);
      const client = newClient(++dialled);
      const connection: Connection = {
        machine,
        openConnections: open,
        rng: connectionRng,
        client,
        replies: createReplyParser(decodeLatin1),
        closed: null,
        waiting: null,
        inFlight: new Set(),
      };
      const roundTripMs = (oneWayNs(connection) + oneWayNs(connection)) / 1e6;
      await simulation.clock.sleep(Math.min(timeoutMs, roundTripMs));
      if (machine.process === null) throw machine.refused;
      open.add(connection);
      return {
        isOpen: () => connection.closed === null,
        ask: (commands, replyTimeoutMs) => ask(connection, commands, replyTimeoutMs),
        close: () =>
          closeConnection(connection, 'disconnected', 'this client closed the connection'),
      };
    },
  };
}

function oneWayNs({ machine, rng }: Connection): number {
  return 1e6 * sampleMs(machine.options.conditions.network.delayMs, rng);
}

/** Runs the action after a one-way network delay. */
function afterNetworkDelay(connection: Connection, act: () => void): void {
  connection.machine.options.simulation.after(oneWayNs(connection), act);
}

function ask(
  connection: Connection,
  commands: readonly RespCommand[],
  timeoutMs: number,
): Promise<RespResult> {
  const { simulation } = connection.machine.options;
  return new Promise((resolve) => {
    const onTimeout = (): void =>
      closeConnection(connection, 'timeout', `no reply within ${timeoutMs} ms`);
    const cancelTimeout = simulation.timer(timeoutMs * 1e6, onTimeout);
    connection.waiting = (result) => {
      cancelTimeout();
      connection.waiting = null;
      resolve(result);
    };
    const serveAll = whileUp(connection.machine, () => serve(connection, commands));
    simulation.quietly.after(oneWayNs(connection), serveAll);
  });
}

/** The server side: submits all commands at once, and sends their replies together. */
function serve(connection: Connection, commands: readonly RespCommand[]): void {
  const texts: string[] = [];
  let missing = commands.length;
  for (const [at, argv] of commands.entries()) {
    serveOne(connection, argv, (text) => {
      texts[at] = text;
      if (--missing === 0) afterNetworkDelay(connection, () => receiveReplies(connection, texts));
    });
  }
}

function serveOne(connection: Connection, argv: RespCommand, onText: (text: string) => void): void {
  const { id, simulation, protocol } = connection.machine.options;
  simulation.trace?.note(`client ${connection.client.id} of ${id}`, 'asks', argv.join(' '));
  const { loop } = connection.machine.process ?? {};
  const members = (): readonly NodeId[] | null => loop?.status().members ?? null;
  const { takesInvocations } = protocol;
  const plan = planCommand(connection.client, argv, { info: () => '', members, takesInvocations });
  if (loop === undefined || connection.closed !== null) return;
  if (plan.kind !== 'request') {
    onText(plan.text);
    return;
  }
  simulation.trace?.insight?.asked?.(id, argv.join(' '));
  const inFlight: { number: number | null } = { number: null };
  const number = loop.request(plan.request, (reply) => {
    if (inFlight.number === null) inFlight.number = -1;
    else connection.inFlight.delete(inFlight.number);
    onText(plan.render(reply));
    connection.machine.sent();
  });
  // An overloaded node has already replied synchronously.
  if (inFlight.number !== null) return;
  inFlight.number = number;
  connection.inFlight.add(number);
}

function closeConnection(connection: Connection, reason: IndeterminateReason, error: string): void {
  if (connection.closed !== null) return;
  connection.closed = error;
  connection.openConnections.delete(connection);
  const cancel = whileUp(connection.machine, () => {
    for (const number of connection.inFlight) connection.machine.process?.loop.cancel(number);
  });
  if (connection.inFlight.size > 0) afterNetworkDelay(connection, cancel);
  connection.waiting?.({ kind: 'lost', reason, error });
}

function receiveReplies(connection: Connection, texts: readonly string[]): void {
  const { id, simulation } = connection.machine.options;
  const text = texts.join('');
  simulation.trace?.note(`client ${connection.client.id} of ${id}`, 'hears', text);
  connection.replies.push(encodeLatin1(text));
  const replies: RespReply[] = [];
  for (let reply = connection.replies.next(); reply !== null; reply = connection.replies.next()) {
    replies.push(reply);
  }
  connection.waiting?.({ kind: 'replies', replies });
}
