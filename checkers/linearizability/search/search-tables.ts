import type { Model } from '../../models/model.ts';
import { type OperationClasses, createOperationClasses } from './operation-classes.ts';
import { type Transitions, createTransitions } from './transitions.ts';
import { type UsedSets, createUsedSets } from './used-sets.ts';
import type { Work } from './work.ts';

/** The lookup tables and step counter that all searches of one partition share. */
export interface SearchTables {
  readonly classes: OperationClasses;
  readonly transitions: Transitions;
  readonly usedSets: UsedSets;
  readonly work: Work;
}

/** Creates the caches that a linearizability search keeps for a model, and its step counter. */
export function createSearchTables(model: Model): SearchTables {
  const work: Work = { steps: 0 };
  const classes = createOperationClasses(model);
  const transitions = createTransitions(model, classes, work);
  return { classes, transitions, usedSets: createUsedSets(), work };
}
