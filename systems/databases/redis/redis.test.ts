import { describe, expect, it } from 'vitest';
import { redisOperation } from './operations.ts';
import { parseInfo } from './inspect.ts';

describe('an operation on Redis', () => {
  it('uses the same command as the bundled stores if Redis has it', () => {
    expect(redisOperation({ op: 'write', key: 'k', value: 1 })?.args).toEqual(['SET', 'k', '1']);
    expect(redisOperation({ op: 'cas', key: 'k', value: [null, 1] })?.args).toEqual([
      'SETNX',
      'k',
      '1',
    ]);
    expect(redisOperation({ op: 'enqueue', key: 'k', value: 1 })).toBeUndefined();
  });

  it('transfers money with a script, and only if the balance is sufficient', () => {
    const value = { from: 'a', to: 'b', amount: 5 };
    const moved = redisOperation({ op: 'transfer', value });
    expect(moved?.args.slice(2)).toEqual(['2', 'a', 'b', '5']);
    expect(moved?.interpret({ kind: 'integer', value: 1 })).toEqual({ phase: 'ok', value });
    expect(moved?.interpret({ kind: 'integer', value: 0 })?.phase).toBe('fail');
    expect(redisOperation({ op: 'transfer', value: { from: 'a' } })).toBeUndefined();
  });

  it('implements compare-and-set with a script', () => {
    const cas = redisOperation({ op: 'cas', key: 'k', value: [1, 2] });
    expect(cas?.args).toEqual(['EVAL', expect.stringContaining('GET'), '1', 'k', '1', '2']);
    expect(cas?.interpret({ kind: 'integer', value: 1 })).toEqual({ phase: 'ok', value: [1, 2] });
    expect(cas?.interpret({ kind: 'integer', value: 0 })).toMatchObject({
      phase: 'fail',
      reason: 'mismatch',
    });
    expect(cas?.interpret({ kind: 'integer', value: 2 })).toBeUndefined();
    expect(cas?.interpret({ kind: 'status', text: 'OK' })).toBeUndefined();
  });
});

describe('the status from INFO', () => {
  const info = (...lines: string[]): string => ['# Server', ...lines, ''].join('\r\n');

  it('reports a serving primary as the leader', () => {
    const text = info('role:master', 'loading:0', 'total_commands_processed:7', 'used_memory:99');
    expect(parseInfo('n1', text)).toMatchObject({
      id: 'n1',
      role: 'leader',
      leader: 'n1',
      term: 0,
      counters: { commands: 7, memoryBytes: 99, delayedFsyncs: 0 },
    });
  });

  it('reports no leader while loading or on a replica', () => {
    for (const text of [info('role:master', 'loading:1'), info('role:slave', 'loading:0'), '']) {
      const status = parseInfo('n1', text);
      expect(status.role).toBe('other');
      expect(status.leader).toBeUndefined();
    }
  });
});
