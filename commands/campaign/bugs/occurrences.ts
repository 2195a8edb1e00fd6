// One bug in one run, and which of two such runs is the better example.
import { listDigestBugsAndDoubts } from '../digest.ts';
import { type ResultLine, countOperations } from '../result-line.ts';
import type { DigestBug } from './digest-bugs.ts';

export interface Occurrence {
  readonly bug: DigestBug;
  readonly bugNumber: number;
  readonly line: ResultLine;
  /** Present if the run belongs to a regression test, and not to the combination that its line names. */
  readonly command?: string | undefined;
  /** Present if an experiment has shortened the run. It is how the bug showed before that. */
  readonly whole?: Occurrence;
}

/** How a bug of a run shows in the shortest failing run of its experiment. */
export interface ShortenedExample extends Pick<DigestBug, 'title' | 'reason'> {
  /** The place of the bug in the whole run. */
  readonly wholeNumber: number;
  readonly bugNumber: number;
}

export function listOccurrences(line: ResultLine, command?: string): Occurrence[] {
  return listDigestBugsAndDoubts(line).map((bug, at) => ({
    bug,
    bugNumber: at + 1,
    line,
    command,
  }));
}

/**
 * Compares what makes one example worth more than another: fewer kinds of faults, and then being the
 * earliest bug of its run, with which the story begins.
 */
export function byQuality(one: Occurrence, other: Occurrence): number {
  const countKinds = ({ bug }: Occurrence): number =>
    new Set(bug.faults?.map((fault) => fault.split(':')[0])).size;
  const isLater = ({ bugNumber }: Occurrence): number => Number(bugNumber > 1);
  return countKinds(one) - countKinds(other) || isLater(one) - isLater(other);
}

/** A total order, so that the result does not depend on which run finished first. */
export function byMildness(one: Occurrence, other: Occurrence): number {
  const getSize = ({ line }: Occurrence): number => line.toViolation ?? countOperations(line);
  return (
    byQuality(one, other) ||
    getSize(one) - getSize(other) ||
    one.line.combination - other.line.combination ||
    one.line.seed - other.line.seed ||
    one.bugNumber - other.bugNumber
  );
}
