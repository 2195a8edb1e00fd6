import { expect, it } from 'vitest';
import { defineProtocol, isProtocolDefinition } from './define-protocol.ts';
import { toProtocol } from './to-protocol.ts';

const echo = { name: 'echo', init: () => 0, step: () => [] };

it('a definition with an unknown or missing field is rejected', () => {
  expect(() => defineProtocol({ ...echo, wakeUpAt: () => 0 } as never)).toThrow('"wakeUpAt"');
  expect(() => defineProtocol({ name: 'echo', init: () => 0 } as never)).toThrow('`step`');
});

it('an async step is rejected', () => {
  const step = async () => await Promise.resolve([]);
  expect(() => defineProtocol({ ...echo, step } as never)).toThrow('not async');
});

it('an unknown effect is an error', () => {
  const protocol = toProtocol({ ...echo, step: () => [{ kind: 'save' }] } as never);
  expect(() => protocol.step(0, { kind: 'tick' }, 0)).toThrow('got { kind }');
});

it('optional members get defaults', () => {
  expect(isProtocolDefinition(echo)).toBe(true);
  const protocol = toProtocol(echo);
  expect(protocol.wakeAt(0)).toBe(Infinity);
  expect(protocol.status(0)).toEqual({ role: 'equal', term: 0, commitIndex: 0, appliedIndex: 0 });
  expect([protocol.isMessage({ kind: 'hello' }), protocol.isMessage('hello')]).toEqual([
    true,
    false,
  ]);
});
