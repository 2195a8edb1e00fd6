// Each probe runs in real Node.js and in a simulated node, and must give the same result.
import type { Stats } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Json } from '../../../core/json.ts';
import { expectSame, runNatively, runSimulated } from './testing/cluster.ts';
import type { Probe } from './testing/probe.ts';

describe('the files of a simulated node', () => {
  const path = fc.constantFrom('a', 'b', 'd', 'd/a', '/d/e/../b');
  const text = fc.constantFrom('', 'x', 'long text');
  const position = fc.option(fc.integer({ min: -1, max: 12 }));
  const handleCall = fc.oneof(
    fc.tuple(fc.constant('write'), text, position),
    fc.tuple(fc.constant('read'), fc.nat(5), position),
    fc.tuple(fc.constantFrom('writeFile', 'appendFile'), text),
    fc.tuple(fc.constant('truncate'), fc.nat(12)),
    fc.constantFrom(['readFile', 'hex'], ['sync'], ['stat']),
  );
  const call = fc.oneof(
    fc.tuple(fc.constantFrom('writeFile', 'appendFile'), path, text),
    fc.tuple(fc.constant('readFile'), path, fc.constant('hex')),
    fc.tuple(fc.constantFrom('unlink', 'readdir', 'stat', 'access'), path),
    fc.tuple(
      fc.constant('mkdir'),
      fc.constantFrom('d', 'd/e'),
      fc.record({ recursive: fc.boolean() }),
    ),
    fc.tuple(
      fc.constant('rename'),
      fc.constantFrom('a', 'b', 'd/a'),
      fc.constantFrom('a', 'b', 'd/a'),
    ),
    fc.tuple(
      fc.constant('open'),
      fc.constantFrom('a', 'b'),
      fc.constantFrom('r+', 'w+', 'wx+', 'a+'),
      fc.array(handleCall, { maxLength: 5 }),
    ),
  );

  type Call = [string, ...Json[]];
  const probe: Probe<Call[]> = async ({ env }, calls) => {
    const attempt = async (target: object, [name, ...args]: Call): Promise<unknown> => {
      const method = Reflect.get(target, name) as (...args: unknown[]) => Promise<unknown>;
      const buffer = Buffer.alloc(5);
      const given =
        name === 'read' ? [buffer, 0, ...args] : name === 'open' ? args.slice(0, 2) : args;
      try {
        const result = (await method.apply(target, given)) as Awaited<
          ReturnType<typeof env.fs.stat>
        >;
        if (name === 'stat') return result.isFile() ? result.size : 'directory';
        if (name === 'read') return [Reflect.get(result, 'bytesRead'), buffer.toString('hex')];
        if (name !== 'open') return result;
        return await runAll(result, [...(args[2] as Call[]), ['close']]);
      } catch (error) {
        return { ...(error as object), message: (error as Error).message };
      }
    };
    const runAll = async (target: object, all: Call[]): Promise<unknown[]> => {
      const results = [];
      for (const each of all) results.push(await attempt(target, each));
      return results;
    };
    return runAll(env.fs, calls);
  };

  const syncProbe: Probe<Call[]> = ({ syncFs }, calls) => {
    const attempt = ([name, ...args]: Call, fd?: number): unknown => {
      const prefix = fd !== undefined && ['truncate', 'sync', 'stat'].includes(name) ? 'f' : '';
      const method = Reflect.get(syncFs, `${prefix}${name}Sync`) as (...args: unknown[]) => unknown;
      const buffer = Buffer.alloc(5);
      try {
        if (name === 'read') return [method(fd, buffer, 0, ...args), buffer.toString('hex')];
        if (name === 'open') {
          const opened = method(...args.slice(0, 2)) as number;
          return [...(args[2] as Call[]), ['close'] as Call].map((each) => attempt(each, opened));
        }
        const result = fd === undefined ? method(...args) : method(fd, ...args);
        if (name !== 'stat') return result;
        return (result as Stats).isFile() ? (result as Stats).size : 'directory';
      } catch (error) {
        return { ...(error as object), message: (error as Error).message };
      }
    };
    return calls.map((each) => [
      attempt(each),
      syncFs.existsSync('a'),
      syncFs.statSync('b', { throwIfNoEntry: false })?.size,
    ]);
  };

  it('are closed after their pending calls', () =>
    expectSame(async ({ env }) => {
      const file = await env.fs.open('a', 'w');
      let finished = 0;
      for (const pending of [file.write('text'), file.sync()]) void pending.then(() => finished++);
      await file.close();
      const late = file.sync().catch((error: unknown) => (error as NodeJS.ErrnoException).code);
      const seen = [finished, await late];
      await file.close();
      return [...seen, await env.fs.readFile('a', 'utf8')];
    }));

  it('accept a length of null, and a position that is -1 or a bigint', () =>
    expectSame(async ({ env }) => {
      const file = await env.fs.open('a', 'w+');
      const buffer = Buffer.alloc(3);
      await file.write(Buffer.from('123456'), 0, null as never, 0);
      await file.write(Buffer.from('x'), 0, 1, -1);
      await file.write(Buffer.from('y'), 0, 1, 4n as never);
      await file.read(buffer, 0, null as never, 2n as never);
      await file.close();
      return [String(buffer), await env.fs.readFile('a', 'utf8')];
    }));

  it.each([
    ['promises', probe],
    ['synchronous calls', syncProbe],
  ])('behave like real ones with %s', async (_, run) => {
    await fc.assert(
      fc.property(fc.array(call, { minLength: 5, maxLength: 20 }), async (given) => {
        const calls = given as Call[];
        expect(await runSimulated(run, calls)).toEqual(await runNatively(run, calls));
      }),
      { numRuns: 40 },
    );
  });

  it('name the first directory that mkdir created as the caller did', async () => {
    const result = await runSimulated(({ syncFs }) =>
      ['a/b', '/a/c/d', 'a'].map((each) => syncFs.mkdirSync(each, { recursive: true })),
    );
    expect(result).toEqual(['a', '/a/c', null]);
  });

  it('are also what node:fs uses', async () => {
    const result = await runSimulated(async ({ require }) => {
      await require('fs/promises').writeFile('a', 'text');
      return require('util').promisify(require('fs').readFile)('/a', 'utf8');
    });
    expect(result).toBe('text');
  });
});
