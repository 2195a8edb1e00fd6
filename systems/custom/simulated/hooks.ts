// A hook that runs in dtest's own process may wait only for the simulation, as `node.request` does.
// Anything else happens in real time, which virtual time would overtake, and a real socket would
// reach a port of this machine.
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { UnsupportedUse } from '../../../core/simulation/unsupported-use.ts';
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';

/** Where a hook runs, and until when. */
export interface SimulatedHook {
  readonly network: VirtualNetwork;
  readonly signal: AbortSignal;
}

interface HookCall extends SimulatedHook {
  readonly name: string;
  readonly onRefusal: (error: Error) => void;
  pendingRequests: number;
  isOver: boolean;
}

const calls = new AsyncLocalStorage<HookCall>();
let isWatchingSockets = false;

/** Runs a hook, and by default ends the run without a verdict if it depends on the real world. */
export async function runSimulatedHook(
  { network, signal }: SimulatedHook,
  name: string,
  hook: () => unknown,
  onRefusal = (error: Error): void => network.abort(error),
): Promise<unknown> {
  if (!isWatchingSockets) subscribe('net.client.socket', refuseSocket);
  isWatchingSockets = true;
  const call = { network, signal, name, onRefusal, pendingRequests: 0, isOver: false };
  checkSoon(call);
  try {
    return await calls.run(call, hook);
  } finally {
    call.isOver = true;
  }
}

/** Returns undefined unless the caller is part of a hook for simulated nodes. */
export function getSimulatedHook(): SimulatedHook | undefined {
  return calls.getStore();
}

/** Notes that the current hook, if there is one, has a reason to wait. */
export function trackRequest<Result>(request: Promise<Result>): Promise<Result> {
  const call = calls.getStore();
  if (call === undefined) return request;
  call.pendingRequests++;
  return request.finally(() => {
    call.pendingRequests--;
    checkSoon(call);
  });
}

/** By the next event, the hook has run as far as promises can take it. */
function checkSoon(call: HookCall): void {
  call.network.clock.after(0, () => {
    if (!call.isOver && call.pendingRequests === 0) refuse(call);
  });
}

function refuseSocket(message: unknown): void {
  const call = calls.getStore();
  if (call === undefined) return;
  const { socket } = message as { readonly socket: Socket };
  socket.on('error', () => undefined);
  // Node.js connects in a later tick than this one.
  process.nextTick(() => socket.destroy(new Error('real sockets are refused')));
  refuse(call);
}

function refuse({ name, onRefusal }: HookCall): void {
  onRefusal(
    new UnsupportedUse(
      `the function \`${name}\` needs a real socket, timer or file, but simulated nodes exist only in virtual time; send its requests with node.request(…), write the client as functions too, or use --world local`,
    ),
  );
}
