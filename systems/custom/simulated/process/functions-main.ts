// The simulated process in which the functions of a system file run, for all clients and hooks.
import { writeSync } from 'node:fs';
import { inspect } from 'node:util';
import type { Op } from '../../../../core/history/event.ts';
import { isObject } from '../../../../core/json.ts';
import { rngOf } from '../../../../core/math/rng.ts';
import { type ClientFunctions, bindFunctions } from '../../clients/client-functions.ts';
import type { ClientTarget, OpenTarget, Operations } from '../../operations.ts';
import { formatRecorded } from '../../outcomes.ts';
import { type ErrorOwner, runWithOwner } from '../../stray-errors.ts';
import { type SystemSource, importSystem } from './import-system.ts';
import { serve } from './serve.ts';

/** The fields that lead from the definition to one of its hooks. */
export type HookPath = readonly (string | number)[];

type OnStray = ErrorOwner['onStray'];
type Target = ClientTarget<unknown>;

let definition: unknown;
let client: ClientFunctions;
/** The target of each open connection, by its number. */
const targets = new Map<number, Omit<Target, 'record'>>();
let lastConnection = 0;

/** The methods that dtest can call. */
const methods = {
  load: (onStray: OnStray, source: SystemSource) =>
    runUserCode(onStray, async () => {
      definition = await importSystem(source);
      client = bindFunctions((definition as { readonly client: Operations<unknown> }).client);
    }),
  open: (onStray: OnStray, target: OpenTarget) =>
    runUserCode(onStray, async () => {
      const connection = await client.open({ ...target });
      targets.set(++lastConnection, { ...target, connection });
      return lastConnection;
    }),
  close: (onStray: OnStray, number: number) =>
    runUserCode(onStray, async () => {
      const connection = targets.get(number)?.connection;
      targets.delete(number);
      await client.close(connection);
    }),
  perform: (
    onStray: OnStray,
    op: Op,
    [number, signal, recordText]: readonly [number, AbortSignal, Target['record']],
    onKeyRead?: () => void,
  ) =>
    runUserCode(onStray, () => {
      const record: Target['record'] = (request, response) =>
        recordText(
          formatRecorded(request),
          response === undefined ? undefined : formatRecorded(response),
        );
      return client.perform(op, { ...targets.get(number), signal, record } as Target, onKeyRead);
    }),
  callHook: (onStray: OnStray, path: HookPath, args: readonly unknown[], hasResult: boolean) =>
    runUserCode(onStray, async () => {
      const result = await findHook(path)(...args.map(restoreRng));
      // What another hook happens to return may be a driver's object, which cannot be copied.
      return hasResult ? result : undefined;
    }),
};

export type FunctionMethod = keyof typeof methods;

function findHook(path: HookPath): (...args: unknown[]) => unknown {
  const hook = path.reduce(
    (holder, field) => (holder as Readonly<Record<string, unknown>> | undefined)?.[field],
    definition,
  );
  if (typeof hook === 'function') return hook as (...args: unknown[]) => unknown;
  throw new Error(
    `expected the system file to define the same hooks whenever it is loaded, but in the simulator it lacks ${path.join('.')}`,
  );
}

/** Random numbers are drawn without waiting, so the context of a fault brings only their seed. */
function restoreRng(arg: unknown): unknown {
  return isObject(arg) && typeof arg.rng === 'number' ? { ...arg, rng: rngOf(arg.rng) } : arg;
}

async function runUserCode<Result>(onStray: OnStray, work: () => Promise<Result>): Promise<Result> {
  const owner = {
    onStray(error: unknown) {
      logOnce(error);
      onStray(error instanceof Error ? error : formatRecorded(error));
    },
  };
  try {
    return await runWithOwner(owner, work);
  } catch (error) {
    logOnce(error);
    throw error;
  }
}

const loggedPlaces = new Set<string>();

/** Logs the first error of each kind and place. Under a fault, most operations fail in the same way. */
function logOnce(error: unknown): void {
  if (!(error instanceof Error)) return;
  const { name, stack = '' } = error;
  const place = name + stack.slice(stack.indexOf('\n    at '));
  if (loggedPlaces.has(place)) return;
  loggedPlaces.add(place);
  writeSync(2, `${inspect(error, { depth: 1 })}\n`);
}

serve(methods);
