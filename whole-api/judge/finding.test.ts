import { expect, it } from 'vitest';
import type { Step } from '../../core/api/script.ts';
import { Narrator } from './finding.ts';

it('names an identifier that the service has generated, but no value that it only repeats', () => {
  const body = { id: '7c9e6679-7425', theme: 'dark_serif' };
  const args = { id: { $from: [1, 'body', 'id'] }, theme: { $from: [1, 'body', 'theme'] } };
  const steps: Step[] = [
    { kind: 'write', id: 1, operation: 'POST /users', args: {} },
    { kind: 'write', id: 2, operation: 'PUT /users/{id}', args },
  ];
  const texts = ['POST /users dark_serif', 'PUT /users/7c9e6679-7425 dark_serif'];
  const exchanges = new Map(
    texts.map((text, at) => [at + 1, { text, command: [], answers: [{ status: 200, body }] }]),
  );
  expect(new Narrator({ steps, exchanges, faults: new Map() }, []).listSteps()).toEqual([
    'POST /users dark_serif → <id1>',
    'PUT /users/<id1> dark_serif',
  ]);
});
