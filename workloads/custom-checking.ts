import { compose } from '../checkers/compose.ts';
import { guardChecker } from '../checkers/define-checker.ts';
import { checkFinalState } from '../checkers/final-state.ts';
import { createModel } from '../checkers/models/index.ts';
import type { ModelEntry } from '../checkers/models/model.ts';
import { registerOperations } from '../checkers/stale-reads.ts';
import type { Checker } from '../core/verdict/checker.ts';
import { formatGiven } from '../core/options/definitions.ts';
import { assertKnown } from '../core/options/nearest.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import type {
  Guarantee,
  Workload,
  WorkloadDefinition,
  WorkloadOptions,
} from '../core/workload/workload.ts';
import {
  type Checking,
  checkedAsCounters,
  checkedAsRegisters,
  checkedBy,
  checkedByModel,
} from './checked-by.ts';
import { isChecker, listOperations } from './define-workload.ts';

/** Combines the model, the checkers and the final-state rule of a custom workload. All must hold. */
export function chooseChecking(
  definition: WorkloadDefinition,
): Checking & Pick<Workload, 'hasCustomChecker'> {
  const { checker = [], finalState } = definition;
  // `defineModel` returns only this type.
  const model = definition.model as string | ModelEntry | undefined;
  const given = [checker, finalState === undefined ? [] : checkFinalState(finalState)].flat();
  const names = given.filter((each) => typeof each === 'string');
  const custom = given.filter((each) => typeof each !== 'string');
  const parts = [
    ...(model !== undefined && names.length === 0 ? [checkedByDefault(model, definition)] : []),
    ...names.map((name) => (model === undefined ? checkedBy(name) : checkedByModel(model, name))),
    ...custom.map(checkedByCustom),
  ];
  const checking = parts.length === 1 ? (parts[0] as Checking) : checkedByAll(parts);
  return { ...checking, ...(custom.length > 0 && { hasCustomChecker: true }) };
}

/** Checks linearizability, and offers the weaker guarantees that exist for the model. */
function checkedByDefault(model: string | ModelEntry, definition: WorkloadDefinition): Checking {
  const made = createModel(model);
  const names = listOperations(definition);
  assertKnown(names, made.operations, `operations of the model ${made.name}`);
  const hasRead = definition.reads?.includes('read') === true;
  if (model === 'counter' && hasRead) return checkedAsCounters();
  const isRegister =
    typeof model === 'string' &&
    ['register', 'cas-register', 'kv'].includes(model) &&
    hasRead &&
    names.every((name) => registerOperations.includes(name));
  return isRegister ? checkedAsRegisters(model) : checkedByModel(model);
}

function checkedByCustom(given: Checker | Workload['checker']): Checking {
  const create = (options: WorkloadOptions): Checker => {
    const checker = typeof given === 'function' ? given(options) : given;
    if (isChecker(checker)) return guardChecker(checker);
    throw new Error(`expected \`checker\` to return a checker, got ${formatGiven(checker)}`);
  };
  return {
    checker: create,
    guarantee: (options) =>
      create(options).isEventual === false ? {} : { mayHoldLater: () => true },
  };
}

function checkedByAll(parts: readonly Checking[]): Checking {
  const [first, ...others] = parts.flatMap(({ checkerSpec }) => checkerSpec ?? []);
  return {
    ...(first && { checkerSpec: { ...first, otherNames: others.map(({ name }) => name) } }),
    checker(options) {
      const checkers = parts.map((part) => part.checker(options));
      const byName = Object.fromEntries(checkers.map((checker) => [checker.name, checker]));
      if (Object.keys(byName).length === checkers.length) return compose(byName);
      const names = checkers.map(({ name }) => name).join(', ');
      throw new Error(`expected checkers with different names, got ${names}`);
    },
    guarantee: (options) => combineGuarantees(parts, options),
  };
}

/** Waiting helps only if it may help every checker that found a violation. */
function combineGuarantees(parts: readonly Checking[], options: WorkloadOptions): Guarantee {
  const all = parts.map((part) => ({
    checker: part.checker(options).name,
    isCustom: part.checkerSpec === undefined,
    ...part.guarantee?.(options),
  }));
  const name = all.flatMap((each) => each.name ?? []).join(', ');
  const mayPartHoldLater = (verdict: Verdict): boolean => {
    const own = all.find(({ checker }) => checker === verdict.checker);
    return own?.mayHoldLater?.(verdict) ?? own?.isCustom === true;
  };
  return {
    ...(name !== '' && { name }),
    ...(all.some(({ mayHoldLater }) => mayHoldLater !== undefined) && {
      mayHoldLater: ({ parts: verdicts = [] }: Verdict) =>
        verdicts.filter(({ valid }) => valid === 'invalid').every(mayPartHoldLater),
    }),
  };
}
