import { expect, it } from 'vitest';
import type { CheckContext } from '../../core/verdict/checker.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { Linearization } from '../../core/verdict/evidence.ts';
import { type Operation, historyOf, operationsOf } from '../../core/history/history.ts';
import { tries } from '../../core/testing/tries.ts';
import { createBundledModel, models } from '../models/index.ts';
import type { Model, ModelOperation } from '../models/model.ts';
import { historyOfSeed } from '../testing/agreement.ts';
import { brief } from '../testing/brief.ts';
import { linearizable } from './linearizable.ts';

async function linearize(model: Model, events: readonly OpEvent[], context: CheckContext) {
  const verdict = await linearizable(model).check(historyOf(events), context);
  // Reading the details of an invalid verdict would compute its counterexample.
  if (verdict.valid === 'invalid') return undefined;
  return verdict.details?.linearization as unknown as readonly Linearization[] | undefined;
}

function toModelOperation({ invoke, complete }: Operation): ModelOperation {
  const { process, op, key = null, value: input } = invoke;
  return complete?.phase === 'ok'
    ? { process, op, key, input, output: complete.value, phase: 'ok' }
    : { process, op, key, input, output: null, phase: 'info' };
}

/** Checks an order against the definition, with the model and the recorded events alone. */
function findOrderProblem(model: Model, order: readonly Operation[]): string | null {
  let states: readonly unknown[] = [model.init];
  let latestCall = -1;
  for (const operation of order) {
    const { invoke, complete } = operation;
    if (complete?.phase === 'fail') return `operation ${invoke.index} failed`;
    if (complete?.phase === 'ok' && complete.index <= latestCall) {
      return `operation ${invoke.index} returned before ${latestCall} was called`;
    }
    latestCall = Math.max(latestCall, invoke.index);
    states = states.flatMap((state) => model.step(state, toModelOperation(operation)));
    if (states.length === 0) return `the model rejects operation ${invoke.index}`;
  }
  return null;
}

it.each(Object.keys(models))('the linearization of a valid %s history is legal', async (name) => {
  const model = createBundledModel(name);
  let valid = 0;
  for (let seed = 0; seed < tries(1000); seed++) {
    const events = historyOfSeed(name, seed);
    const linearizations = await linearize(model, events, { linearization: 'all' });
    if (linearizations === undefined) continue;
    valid++;
    const unused = new Map(operationsOf(historyOf(events)).map((op) => [op.invoke.index, op]));
    for (const { order } of linearizations) {
      const operations = order!.map(({ index }) => unused.get(index)!);
      const isEachUsedOnce = order!.every(({ index }) => unused.delete(index));
      const problem = isEachUsedOnce
        ? findOrderProblem(model, operations)
        : 'an operation is unknown or repeated';
      if (problem !== null) expect.fail(`seed ${seed}: ${problem}`);
    }
    const omitted = [...unused.values()].find(({ complete }) => complete?.phase === 'ok');
    if (omitted !== undefined)
      expect.fail(`seed ${seed}: operation ${omitted.invoke.index} is omitted`);
  }
  expect(valid).toBeGreaterThan(15);
});

const register = createBundledModel('register');
const writes = brief(
  Array.from({ length: 130 }, (_, value) => `0 invoke write ${value}\n0 ok write ${value}`).join(
    '\n',
  ),
);

it('no linearization is computed unless it is requested', async () => {
  expect(await linearize(register, writes, {})).toBeUndefined();
});

it('a preview has the first operations and counts the others', async () => {
  const [preview] = (await linearize(register, writes, { linearization: 'preview' }))!;
  expect(preview?.order?.at(-1)).toMatchObject({ index: 198, label: 'write 99', state: '99' });
  expect(preview?.omitted).toBe(30);
});
