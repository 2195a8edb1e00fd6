import { appendListModel } from './append-list.ts';
import { booleanSetModel, booleanWholeSetModel } from './boolean-set.ts';
import { counterModel } from './counter.ts';
import { etcdModel } from './etcd.ts';
import { fencedMutexModel } from './fenced-mutex.ts';
import { fifoQueueModel } from './fifo-queue.ts';
import { kvModel, kvStringModel } from './kv.ts';
import { type Model, type ModelEntry, type ModelOptions, modelEntry } from './model.ts';
import { multiRegisterModel } from './multi-register.ts';
import { mutexModel } from './mutex.ts';
import { ownedMutexModel } from './owned-mutex.ts';
import { priorityQueueModel } from './priority-queue.ts';
import { reentrantMutexModel } from './reentrant-mutex.ts';
import { casRegisterModel, registerModel } from './register.ts';
import { setModel } from './set.ts';
import { stackModel } from './stack.ts';
import { unorderedQueueModel } from './unordered-queue.ts';
import { versionedRegisterModel } from './versioned-register.ts';
import { wholeSetModel } from './whole-set.ts';

const entries = [
  modelEntry('register', registerModel),
  modelEntry('cas-register', casRegisterModel),
  modelEntry('versioned-register', versionedRegisterModel),
  modelEntry('kv', kvModel),
  modelEntry('kv-string', kvStringModel),
  modelEntry('append-list', appendListModel),
  modelEntry('mutex', mutexModel),
  modelEntry('owned-mutex', ownedMutexModel),
  modelEntry('reentrant-mutex', reentrantMutexModel),
  modelEntry('fenced-mutex', fencedMutexModel),
  modelEntry('fifo-queue', fifoQueueModel),
  modelEntry('unordered-queue', unorderedQueueModel),
  modelEntry('stack', stackModel),
  modelEntry('priority-queue', priorityQueueModel),
  modelEntry('set', setModel),
  modelEntry('whole-set', wholeSetModel),
  modelEntry('boolean-set', booleanSetModel),
  modelEntry('boolean-whole-set', booleanWholeSetModel),
  modelEntry('counter', counterModel),
  modelEntry('multi-register', multiRegisterModel),
  modelEntry('etcd', etcdModel),
] as const;

/** Every model by name. */
export const models: Readonly<Record<string, ModelEntry>> = Object.fromEntries(
  entries.map((entry) => [entry.name, entry]),
);

/** Creates a bundled model by name. Throws an error that lists the known names if there is none. */
export function createBundledModel(name: string, options?: ModelOptions): Model {
  const entry = Object.hasOwn(models, name) ? models[name] : undefined;
  if (entry !== undefined) return entry.create(options);
  const names = Object.keys(models).join(', ');
  throw new Error(`expected a model, one of ${names}; got ${JSON.stringify(name)}`);
}

/** Creates a bundled model by name, or a custom model from its entry. */
export function createModel(model: string | ModelEntry, options?: ModelOptions): Model {
  return typeof model === 'string' ? createBundledModel(model, options) : model.create(options);
}

/** Registers with read, write and cas, one for each key. They start with `init`, or with null. */
export function casRegister(options?: ModelOptions): Model {
  return createBundledModel('cas-register', options);
}
