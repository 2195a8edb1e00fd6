import type { MarkName } from '../charts/definition.ts';
import { type MeasuredCell, listSubjectNames } from './cells.ts';

const marks: readonly MarkName[] = [
  'kind0',
  'kind1',
  'kind2',
  'kind3',
  'kind4',
  'kind5',
  'kind6',
  'kind7',
  'kind8',
];

/** Returns a subject's line style, which is the same in all charts. */
export type MarkOf = (subject: string) => MarkName;

/**
 * Returns a function that gives each benchmarked system a line style, which is the same in all
 * charts.
 */
export function markBySubject(measured: readonly MeasuredCell[]): MarkOf {
  const numbers = new Map(listSubjectNames(measured).map((subject, at) => [subject, at]));
  return (subject) => marks[(numbers.get(subject) ?? 0) % marks.length] ?? 'kind0';
}
