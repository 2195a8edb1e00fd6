import { expect, it } from 'vitest';
import type { Statement, StatementReply } from '../../../core/system/statement.ts';
import { IdleBehavior } from '../idle-behavior.ts';
import type { Testbed } from '../testbed.ts';
import { SideEffects } from './side-effects.ts';

function createStatement(shape: string, reads: string[], writes: string[] = []) {
  const route = { protocol: 'postgres', caller: 'web', callee: 'db', transaction: 'idle' };
  const access = { verb: shape.split(' ')[0], reads, writes };
  return { ...route, shape, text: shape, parameters: [], access } as unknown as Statement;
}

const read = createStatement('SELECT seats', ['seats']);
const write = createStatement('UPDATE seats', [], ['seats']);
const log = createStatement('INSERT log', [], ['log']);
const copy = createStatement('INSERT log SELECT seats', ['seats'], ['log']);

it.each([
  ['a write of an ignored table', true, log, [log, 'response']],
  ['a write of an ignored table that reads another', false, copy, [copy, 'response']],
  ['a read of a job that writes only an ignored table', true, read, ['response', read, log]],
  ['a read of a job that writes a compared table', false, read, ['response', read, write]],
  ['a read of the handler', false, read, [read, 'response']],
  ['a read of both the handler and a job', false, read, [read, write, 'response', read, log]],
] as const)('%s is ignored: %s', (_, expected, statement, steps) => {
  const testbed = { getRole: (node: string) => node } as Testbed;
  const effects = new SideEffects(testbed, new IdleBehavior(testbed), ['log']);
  effects.beginCase();
  for (const step of steps) {
    if (step === 'response') effects.trailingWork.noteEffect();
    else effects.record(step, { hasChanged: step !== read } as StatementReply);
  }
  effects.trailingWork.learn('book');
  expect(effects.isIgnored(statement)).toBe(expected);
});
