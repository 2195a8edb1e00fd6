// Runs one start of an async node in a `vm` context with its own microtask queue. Its promises advance
// only when that queue is drained, so the node is a step function, and a kill simply drops the context.
import { inspect } from 'node:util';
import { Script, constants, createContext } from 'node:vm';
import { UnsupportedUse } from '../../../core/simulation/unsupported-use.ts';
import type { ProtocolOptions } from '../../../core/protocol/protocol.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Bundle, Outputs, Program, Socket, SocketEvents, Sockets } from '../platform.ts';
import {
  type AsyncProtocol,
  type Attachment,
  type Runtime,
  toAsyncProtocol,
} from '../to-protocol.ts';
import { DiskErrorExit, DiskErrors } from './disk-errors.ts';
import { EventLoop } from './event-loop.ts';
import type { ErrorHandlers, Host } from './host.ts';
import type { SimulatedMachine } from './machine.ts';
import { ProcessClock } from './process-clock.ts';
import type * as Realm from './realm/main.ts';
import { listenForRejections, routeRejections } from './rejections.ts';
import { bundleName, createStackMapper } from './stacks.ts';

/** JavaScript that evaluates to a `Bundle`, and its source map as JSON. */
export interface BundleSource {
  readonly code: string;
  readonly map: string;
}

interface Scripts {
  readonly realm: Script;
  readonly program: Script;
  readonly mapStacks: (text: string) => string;
}

/** Evaluating any script drains the context's microtasks. */
const emptyScript = new Script('');

/**
 * Unwinds a process whose power fails in the middle of a callback. The program can catch it, so nothing
 * that it does afterwards has an effect.
 */
class PowerFailure extends Error {}

const globalClasses = Object.getOwnPropertyNames(globalThis).filter((name) => /^[A-Z]/u.test(name));

/** Creates the simulator's protocol from the bundles of `realm/main.ts` and of the user's file. */
export function createSimulatedProtocol(
  name: string,
  realm: BundleSource,
  program: BundleSource,
): AsyncProtocol<SimulatedMachine> {
  const scripts = {
    realm: new Script(realm.code, { filename: 'dtest-realm.js' }),
    program: new Script(program.code, { filename: bundleName }),
    mapStacks: createStackMapper(program.map),
  };
  return toAsyncProtocol(name, (...args) => new SimulatedRuntime(scripts, ...args));
}

class SimulatedRuntime implements Runtime {
  program: Program | undefined;
  readonly #scripts: Scripts;
  readonly #machine: Attachment<SimulatedMachine>;
  readonly #loop: EventLoop;
  readonly #diskErrors: DiskErrors;
  readonly #clock: ProcessClock;
  #isObserved = false;
  #handlers: ErrorHandlers | undefined;
  /** The first error that ended the process. */
  #fatal: Error | undefined;

  constructor(
    scripts: Scripts,
    outputs: Outputs,
    machine: Attachment<SimulatedMachine>,
    { self, seed }: ProtocolOptions,
  ) {
    this.#scripts = scripts;
    this.#machine = machine;
    this.#diskErrors = new DiskErrors(machine.nowMs);
    const context = createContext(constants.DONT_CONTEXTIFY, { microtaskMode: 'afterEvaluate' });
    const clock = new ProcessClock(machine.nowMs);
    this.#clock = clock;
    const loop = new EventLoop({
      programMs: () => clock.peek(),
      nowMs: machine.nowMs,
      drain: () => {
        emptyScript.runInContext(context);
        if (this.#fatal !== undefined) throw this.#fatal;
      },
      onUncaught: (error) => {
        if (!this.#handle(error)) throw this.#fatal as Error;
      },
      wake: machine.wake,
      rng: rngOf(seed, 'event loop'),
    });
    this.#loop = loop;
    const rng = rngOf(seed, 'program');
    const ifPowered: Gate =
      (act) =>
      (...args) => {
        if (this.#hasPower()) act(...args);
      };
    const host: Host = {
      ...machine,
      nowMs: () => clock.read(),
      wallMs: () => machine.wallMs(clock.read()),
      enterBlockingCall: (kind) => this.#enterBlockingCall(kind),
      afterFileDelay: ifPowered(machine.afterFileDelay),
      self,
      loop,
      diskErrors: this.#diskErrors,
      outputs: gateOutputs(outputs, ifPowered),
      sockets: throughLoop(machine.sockets, loop, ifPowered),
      random: () => rng.float(),
      getGlobal: (name) => globalThis[name],
      globalClasses,
      getModule: process.getBuiltinModule.bind(process),
      isProcessMethod: (name) => typeof Reflect.get(process, name) === 'function',
      print: ifPowered((line) => machine.print(scripts.mapStacks(line))),
      refuse: (action, stack) =>
        this.#refuse(
          `${self} ${action}, which the simulator does not support`,
          stack,
          advise(action),
        ),
      crash: (error) => this.#crash(error),
      exit: (error) => this.#end(error, this.#diskErrors.isHandling()),
    };
    routeRejections((context as typeof globalThis).Promise.prototype, (reason, promise) =>
      loop.post(() => {
        if (this.#handlers?.rejected(reason, promise) !== true) throw reason;
      }),
    );
    loop.post(() => {
      const realm = {} as typeof Realm;
      (scripts.realm.runInContext(context) as Bundle)(realm as object, () => undefined, noPaths);
      const { handlers, start } = realm.install(host);
      this.#handlers = handlers;
      const bundle = scripts.program.runInContext(context) as Bundle;
      // Node.js has already loaded the same modules.
      const program = start((...args) =>
        this.#require(`${self} could not load its modules in the simulator`, () => bundle(...args)),
      );
      this.program = {
        ...program,
        status: () => this.#observe(self, () => program.status()),
        inspect: () => this.#observe(self, () => structuredClone(program.inspect())),
      };
    });
  }

  advance(deliver: ((program: Program) => void) | undefined): void {
    if (!this.#hasPower()) return;
    listenForRejections();
    this.#machine.yieldToHost();
    try {
      this.#loop.run(deliver && (() => this.program && deliver(this.program)));
    } catch (error) {
      if (this.#hasPower()) throw error;
      this.program = undefined;
    }
  }

  wakeAt(): number {
    return this.#hasPower() ? this.#loop.wakeAt() : Infinity;
  }

  #enterBlockingCall(kind: 'call' | 'sync'): void {
    if (this.#isObserved) return;
    if (this.#machine.losesPowerBefore(kind)) this.#fatal ??= new PowerFailure();
    if (this.#fatal !== undefined) throw this.#fatal;
  }

  #hasPower(): boolean {
    return !(this.#fatal instanceof PowerFailure);
  }

  /** Runs code that describes the program's state, which must not change the run. */
  #observe<Result>(self: string, act: () => Result): Result {
    this.#isObserved = true;
    const result = this.#require(`${self} could not describe its state`, () =>
      this.#clock.observe(act),
    );
    this.#isObserved = false;
    return result;
  }

  /** Runs code of the program whose failure says nothing about the system, and so has no verdict. */
  #require<Result>(failure: string, act: () => Result): Result {
    try {
      return act();
    } catch (error) {
      const stack = describeError(error);
      this.#refuse(`${failure}: ${stack.split('\n', 1).join()}`, stack);
      throw this.#fatal as Error;
    }
  }

  /** Returns whether a listener of the program's `process` has handled the error. */
  #handle(error: unknown): boolean {
    try {
      if (this.#fatal === undefined && this.#handlers?.uncaught(error) === true) return true;
      this.#crash(error);
    } catch (nested) {
      this.#crash(nested);
    }
    return false;
  }

  #crash(error: unknown): void {
    this.#end(error, this.#diskErrors.areCauseOf(error));
  }

  #end(error: unknown, isDueToDisk: boolean): void {
    const stack = this.#scripts.mapStacks(describeError(error));
    this.#fatal ??= Object.assign(isDueToDisk ? new DiskErrorExit() : new Error(), { stack });
  }

  #refuse(what: string, stack: string, remedy = ''): void {
    if (this.#fatal !== undefined) return;
    const frames = this.#scripts
      .mapStacks(stack)
      .split('\n')
      .filter((line) => line.trimStart().startsWith('at '))
      .slice(0, maxFrames);
    const place = frames.map((frame) => `, ${frame.trim()}`).join('');
    this.#fatal = new UnsupportedUse(`${what}${place}${remedy}`);
    this.#machine.abort(this.#fatal);
  }
}

function describeError(error: unknown): string {
  const { stack } = (error ?? {}) as Partial<Error>;
  return typeof stack === 'string' ? stack : `Uncaught ${inspect(error)}`;
}

const noPaths = { __filename: '', __dirname: '' };
const maxFrames = 3;
function advise(action: string): string {
  return action.startsWith('used stream.')
    ? '. Run `npm install readable-stream`, which then replaces that module'
    : '. Replace that module with `modules`, import another build of the package, or test the program as real processes with defineSystem';
}

/** Makes an action conditional. */
type Gate = <Args extends unknown[]>(act: (...args: Args) => void) => (...args: Args) => void;

function gateOutputs({ start, send, reply, persist }: Outputs, gate: Gate): Outputs {
  return { start, send: gate(send), reply: gate(reply), persist: gate(persist) };
}

/** Delivers socket events as I/O callbacks of the node's loop. */
function throughLoop(sockets: Sockets, loop: EventLoop, gate: Gate): Sockets {
  const gateSocket = (socket: Socket): Socket => ({
    send: gate((frame) => socket.send(frame)),
    close: gate(() => socket.close()),
  });
  const defer = (getEvents: () => SocketEvents | undefined): SocketEvents => ({
    data: (frame) => loop.post(() => getEvents()?.data(frame)),
    close: (code) => loop.post(() => getEvents()?.close(code)),
  });
  return {
    listen: (service, accept) =>
      sockets.listen(service, (from, socket) => {
        let events: SocketEvents | undefined;
        loop.post(() => (events = accept(from, gateSocket(socket))));
        return defer(() => events);
      }),
    connect: (to, service, events) =>
      gateSocket(
        sockets.connect(to, service, {
          ...defer(() => events),
          open: () => loop.post(() => events.open()),
        }),
      ),
  };
}
