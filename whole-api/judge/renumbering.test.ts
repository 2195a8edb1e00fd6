import { expect, it } from 'vitest';
import type { ScriptedRequest, Step } from '../../core/api/script.ts';
import { Renumbering, hasSkippedAhead } from './renumbering.ts';

it.for([
  ['an identifier with a gap', [4, 5], 6, 34, true],
  ['the first identifier', [], 2, 34, true],
  ['a link with a gap', ['/v1/users/5'], '/v1/users/6', '/v1/users/34', true],
  ['an identifier that is given out again', [4, 5], 6, 3, false],
  ['a quota that was refilled', [10, 9], 8, 10, false],
  ['an identifier that should have stayed', [5], 5, 34, false],
  ['another text', [], 'open 1', 'closed 2', false],
  ['a fraction', [], 1.5, 2.5, false],
  ['a missing value', [], undefined, 3, false],
] as const)('tells a gap from a change: %s', ([, earlier, before, after, expected]) => {
  expect(hasSkippedAhead({ field: 'id', before, after }, earlier)).toBe(expected);
});

/** Creates a user after a fault, and then sends another request. */
function createRun(id: string | number, later: ScriptedRequest) {
  const steps: Step[] = [
    { kind: 'compare', id: 1, reads: [] },
    { kind: 'write', id: 2, operation: 'POST /users', args: {} },
    { kind: 'write', ...later },
  ];
  const answers = [{ status: 201, body: { id, group_id: id } }];
  return {
    steps,
    faults: new Map([[1, 'n1 killed']]),
    exchanges: new Map([[2, { text: '', command: [], answers }]]),
  };
}

const user = { $from: [2, 'body', 'id'] };
const group = { $from: [2, 'body', 'group_id'] };

it.for([
  ['the user in its collection', 'PUT /users/{id}', { params: { id: user } }, [2, 34], false],
  ['the user as a note', 'PUT /notes/{id}', { params: { id: user } }, [2, 34], true],
  ['its group as a user', 'PUT /users/{id}', { params: { id: group } }, [2, 34], true],
  ['the user in a body', 'POST /notes', { body: { owner: user } }, ['2', '34'], true],
  ['a literal in the gap', 'PUT /users/{id}', { params: { id: '3' } }, [2, 34], true],
  ['a literal before the gap', 'PUT /users/{id}', { params: { id: 1 } }, [2, 34], false],
  ['a literal as an identifier', 'POST /notes', { body: { userId: 3 } }, [2, 34], true],
  ['an amount', 'POST /notes', { body: { amount: 3 } }, [2, 34], false],
  ['an equal number', 'PUT /notes/{id}', { params: { id: user } }, [2, 2], false],
  ['a number that fell back', 'PUT /notes/{id}', { params: { id: user } }, [34, 2], false],
  ['a random number', 'PUT /notes/{id}', { params: { id: user } }, [73_410_221, 73_410_229], false],
] as const)('tells a guess from a sure reference: %s', ([, operation, args, ids, isGuess]) => {
  const later = { id: 3, operation, args };
  const renumbering = new Renumbering(createRun(ids[1], later), createRun(ids[0], later));
  expect(renumbering.listGuesses().map(({ id }) => id)).toEqual(isGuess ? [3] : []);
});
