import { expect, it } from 'vitest';
import { formatTextTable } from '../table.ts';
import type { Step } from '../../core/run/exploration.ts';
import { tabulateFailure } from './trace-table.ts';

function createStep(verb: string, target: string, fields: Partial<Step>): Step {
  const writes = verb === 'SELECT' ? [] : [target];
  return {
    caller: 'web',
    callee: 'db',
    text: `${verb} ${'column, '.repeat(20)}`,
    parameters: [],
    access: { verb, target, condition: 'id = 7', reads: [target], writes, locks: [] },
    reply: 'OK',
    hasChanged: writes.length > 0,
    ...fields,
  };
}

const repeat = (length: number, step: Step) => Array.from({ length }, () => ({ ...step }));
const format = (steps: readonly Step[]) =>
  formatTextTable(tabulateFailure(steps), { wraps: false }).split('\n');

it('a race has lanes and its conflicting pair, and folds preparation and unrelated reads', () => {
  const steps = [
    ...repeat(50, createStep('UPDATE', 'seats', { phase: 'prepare' })),
    createStep('SELECT', 'seats', { request: 1 }),
    ...repeat(40, createStep('SELECT', 'prices', { request: 1 })),
    createStep('UPDATE', 'seats', { request: 2 }),
    createStep('UPDATE', 'seats', { request: 1 }),
  ];
  expect(format(steps)).toEqual([
    'request 1                     request 2                    reply',
    '… 50 statements in `prepare`',
    '⇄ SELECT seats WHERE id = 7                                OK',
    '… 40 statements',
    '                              ⇄ UPDATE seats WHERE id = 7  OK',
    'UPDATE seats WHERE id = 7                                  OK',
  ]);
});

it('a fault among hundreds of changes fits on one screen', () => {
  const others = () => repeat(200, createStep('UPDATE', 'seats', {}));
  const lines = format([
    ...others(),
    createStep('DELETE', 'holds', { fault: 'lost' }),
    ...others(),
  ]);
  expect(lines.length).toBeLessThan(24);
  expect(lines).toContain('web → db    DELETE holds WHERE id = 7  ✗ lost');
});
