// What a system file imports from 'dtest' in the simulated process. Most files need only these
// exports, and every seed would pay for loading the others. dtest has already checked the definitions.
import type { NemesisDefinition } from '../../faults/define-nemesis.ts';
import { notifyDtest } from './serve.ts';

export { DefiniteFailure } from '../../../../core/history/definite-failure.ts';
export { DataLoss } from '../../operations.ts';

export function defineSystem<Definition>(definition: Definition): Definition {
  return definition;
}

/** The fault itself stays in dtest, which calls its `hooks`. */
export function defineNemesis(hooks: NemesisDefinition): object {
  return { name: hooks.name, hooks };
}

export function secret<Value extends string | undefined>(value: Value): Value {
  notifyDtest('secret', value);
  return value;
}
