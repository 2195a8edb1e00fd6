/*
 * Observes whether a function of a client reads its key or its lease, without letting it send anything. A real call
 * could not: a `dequeue` that ignores its key has consumed somebody's job by the time that shows.
 *
 * A copy of the function runs first, in a context in which every name outside it is a stand-in that does
 * nothing. If the copy hands its argument to such a stand-in, only the real helper can show what it reads.
 * The function itself is then called, and ended by an exception when it reads that field or uses anything else.
 */
import { types } from 'node:util';
import { Script, createContext, runInContext } from 'node:vm';

export type UserFunction = (request: unknown, node: unknown) => unknown;

/** Creates the method `then` of a promise with this result. */
type ThenFactory = (result: unknown) => unknown;

/** A loop that waits for an answer of a stand-in stalls after this many steps. */
const maxSteps = 20;
/** It ends a loop that never waits. */
const timeoutMs = 2000;

/** Returns whether a function reads this field of its request. */
export function readsField(work: UserFunction, client: object, field: string): boolean {
  const seen = runCopy(work, field);
  return seen === 'passed on' ? runUntilFirstUse(work, client, field) : seen === 'read';
}

function runCopy(work: UserFunction, field: string): 'read' | 'passed on' | 'ignored' {
  let seen = 'ignored' as ReturnType<typeof runCopy>;
  let steps = 0;
  const takeStep = (): boolean => ++steps <= maxSteps;
  const request = createRequest(field, createStandIn(ignore), () => (seen = 'read'));
  const notice = (args: readonly unknown[]): void => {
    if (seen === 'ignored' && args.some((each) => contains(each, request))) seen = 'passed on';
    // A helper for retries or transactions would call the function that it gets.
    for (const each of args)
      if (typeof each === 'function' && !types.isProxy(each) && takeStep())
        Promise.try(each as UserFunction, standIn, standIn).catch(ignore);
  };
  const context = createContext({ request, takeStep }, { microtaskMode: 'afterEvaluate' });
  // The copy resumes before its script returns only if `then` belongs to its context.
  const createThen = runInContext(
    '(result) => (resume) => takeStep() && resume(result)',
    context,
  ) as ThenFactory;
  const standIn = createStandIn(notice, createThen);
  const script = compileCopy(String(work));
  if (script === undefined) return 'passed on';
  const outside = new Proxy(
    {},
    {
      has: (_, name) => name !== 'undefined',
      get: (_, name) => (typeof name === 'string' ? standIn : undefined),
      set: () => true,
    },
  );
  Object.assign(context, { outside, standIn });
  try {
    script.runInContext(context, { timeout: timeoutMs });
  } catch {
    // It counts what the copy has done until then.
  }
  return seen;
}

/** Returns undefined for a function without a source of its own, such as a bound one. */
function compileCopy(source: string): Script | undefined {
  // A method is an expression only within an object.
  for (const object of [`{ copy: ${source} }`, `{ ${source} }`]) {
    try {
      return new Script(`with (outside) this.functions = ${object};
        Promise.resolve(Object.values(functions)[0].call(standIn, request, standIn)).catch(() => {});`);
    } catch {
      continue;
    }
  }
  return undefined;
}

function runUntilFirstUse(work: UserFunction, client: object, field: string): boolean {
  let isRead = false;
  const end = (): never => {
    throw new Error('dtest called this function only to see which fields it reads');
  };
  const standIn = createStandIn(end);
  const request = createRequest(field, standIn, () => {
    isRead = true;
    end();
  });
  Promise.try(() => work.call(client, request, standIn)).catch(ignore);
  return isRead;
}

/** Every field of the request is `value`. A copy of the whole request reads the watched field too. */
function createRequest(watched: string, value: unknown, onRead: () => void): object {
  return new Proxy(
    { [watched]: 0, value: 0 },
    {
      get(_, name) {
        if (name === watched) onRead();
        return typeof name === 'string' && name !== 'then' && name !== 'toJSON' ? value : undefined;
      },
    },
  );
}

/**
 * Creates a value that has every property, and can be called, printed and awaited. `onUse` gets the
 * arguments of each call. The result of a call is a promise if there is `createThen`.
 */
function createStandIn(
  onUse: (args: readonly unknown[]) => void,
  createThen?: ThenFactory,
): unknown {
  const create = (then: unknown): object =>
    new Proxy(ignore.bind(undefined), {
      apply: (_, __, args) => use(args, pending),
      construct: (_, args) => use(args, settled),
      set: () => true,
      get(_, name) {
        if (name === 'then') return then;
        if (name === Symbol.toPrimitive) return () => use([], '');
        if (name === Symbol.iterator) return () => use([], [settled].values());
        return typeof name === 'string' ? settled : undefined;
      },
    });
  const use = <Result>(args: readonly unknown[], result: Result): Result => {
    onUse(args);
    return result;
  };
  const settled = create(undefined);
  const pending = create(createThen?.(settled));
  return settled;
}

/** Whether a value is the request, or a list or an object that holds it. */
function contains(value: unknown, request: object, depth = 3): boolean {
  if (value === request) return true;
  if (typeof value !== 'object' || value === null || depth === 0) return false;
  return Object.values(value).some((each) => contains(each, request, depth - 1));
}

function ignore(): void {
  // Nothing happens.
}
