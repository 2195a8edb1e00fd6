import { describe, expect, it } from 'vitest';
import { type Lines, fault, read, readTimeline, write } from '../testing/timelines.ts';
import { findCounterexample } from './witness.ts';

async function findWitness(parts: readonly Lines[]) {
  return findCounterexample(await readTimeline(parts))!;
}

describe('the faults of a stale read at 4 s, after writes at 2 s and 3 s,', () => {
  const stale = [...write(2, 'n1', 54), ...write(3, 'n1', 55), ...read(4, 'n2', 54)];
  const pause = (from: number, to: number): Lines => fault('pause', ['n3'], from, to);

  it.for<[string, string[], ...Lines[]]>([
    ['one that overlaps the read', ['3.5 during'], pause(3.5, 5)],
    ['one that begins as the read ends', ['4.004 during'], pause(4.004, 5)],
    ['one between the operations', ['3.2 between'], pause(3.2, 3.5)],
    ['none that begins later', [], pause(4.1, 5)],
    ['only the last of the earlier ones', ['0.5 before'], pause(0.1, 0.2), pause(0.5, 0.6)],
    ['no earlier one beside an active one', ['3.5 during'], pause(0.1, 0.2), pause(3.5, 5)],
  ])('include %s', async ([, expected, ...faults]) => {
    const { witness } = await findWitness([stale, ...faults]);
    expect(witness.faults.map(({ beginNs, timing }) => `${beginNs / 1e9} ${timing}`)).toEqual(
      expected,
    );
  });
});

describe('the operations of a read at 4 s', () => {
  it.for<[string, string, ...Lines[]]>([
    [
      'that is stale',
      'cause at 1, named at 3, culprit at 4',
      write(1, 'n1', 54),
      write(3, 'n1', 55),
      read(4, 'n2', 54),
    ],
    [
      'that is stale, after earlier reads of both values',
      'cause at 1, suspect at 1.5, named at 3, context at 3.5, culprit at 4',
      write(1, 'n1', 54),
      read(1.5, 'n2', 54),
      read(2, 'n2', 54),
      write(3, 'n1', 55),
      read(3.2, 'n1', 55),
      read(3.5, 'n3', 55),
      read(4, 'n2', 54),
    ],
    [
      'that is stale, among uncertain writes',
      'cause at 1, named at 3, suspect at 3.2, suspect at 3.3, culprit at 4',
      write(0.5, 'n1', 50, 'info'),
      write(1, 'n1', 54),
      write(3, 'n1', 55),
      write(3.1, 'n1', 56, 'info'),
      write(3.2, 'n1', 57, 'info'),
      write(3.3, 'n1', 58, 'info'),
      write(3.4, 'n1', 59, 'fail'),
      read(4, 'n2', 54),
      write(5, 'n1', 60, 'info'),
    ],
    [
      'of a value that no client wrote',
      'context at 1.5, context at 2, suspect at 3, culprit at 4',
      write(1, 'n1', 54),
      read(1.5, 'n2', 54),
      write(2, 'n1', 55),
      write(3, 'n1', 56, 'fail'),
      read(4, 'n2', 99),
    ],
    [
      'of a failed write',
      'named at 3, culprit at 4',
      write(1, 'n1', 54),
      write(3, 'n1', 55, 'fail'),
      read(4, 'n2', 55),
    ],
  ])('%s are those that explain it', async ([, expected, ...parts]) => {
    const { members } = await findWitness(parts);
    expect(
      members
        .map(({ relevance, record }) => `${relevance} at ${record.invoke.timeNs / 1e9}`)
        .join(', '),
    ).toBe(expected);
  });
});
