import { describe, expect, it } from 'vitest';
import { historyOf } from '../core/history/history.ts';
import { checkers } from './index.ts';
import { models, createBundledModel } from './models/index.ts';

describe.each(Object.values(checkers))('the checker $name', (entry) => {
  it('has the registered name and a one-sentence summary', () => {
    expect(checkers[entry.name]).toBe(entry);
    expect(entry.create().name).toBe(entry.name);
    expect(entry.summary).toMatch(/^[a-z].*[^.]$/);
  });

  it('never calls an empty history invalid', async () => {
    expect((await entry.create().check(historyOf([]))).valid).not.toBe('invalid');
  });
});

describe.each(Object.values(models))('the model $name', (entry) => {
  it('has the registered name, and an origin from which a worker can recreate it', () => {
    expect(models[entry.name]).toBe(entry);
    expect(entry.create().origin).toEqual({ name: entry.name });
    expect(entry.create().operations).toEqual(entry.operations);
  });

  it('accepts the empty history', async () => {
    const checker = checkers.linearizable?.create({ model: entry.name });
    expect((await checker?.check(historyOf([])))?.valid).toBe('valid');
  });
});

it('lists the known models when asked for an unknown one', () => {
  expect(() => createBundledModel('regster')).toThrow(
    /one of register, cas-register.*got "regster"/,
  );
  expect(() => createBundledModel('constructor')).toThrow(/got "constructor"/);
});
