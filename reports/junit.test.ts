import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Run } from '../core/run/run.ts';
import { junit } from './junit.ts';
import { revealHiddenCharacters } from '../core/visible-text.ts';
import { hostileValues } from './testing/hostile.ts';
import { hostileRun } from './testing/hostile-run.ts';
import { invalidRun } from './testing/invalid-run.ts';
import { sampleRun } from './testing/sample-run.ts';
import { parseTags } from './testing/tags.ts';

async function tags(run: Run) {
  const [artifact] = await junit.render(run);
  return parseTags(artifact!.content as string);
}

const valid = sampleRun({ ops: 20, seconds: 2 });
const named = async (run: Run, name: string) =>
  (await tags(run)).filter((tag) => tag.name === name);
const with_ = (results: Partial<Run['results']>): Run => ({
  ...valid,
  results: { ...valid.results, thresholds: [], exitCode: 0, ...results },
});

describe('junit.xml', () => {
  it('passes for a valid run', async () => {
    expect(
      (await tags(with_({}))).map(({ name }) => name).filter((name) => name !== 'property'),
    ).toEqual(['testsuites', 'testsuite', 'properties', 'testcase', 'testcase', 'system-out']);
  });

  it('has a case for the run, each checker and each threshold, and counts the failures', async () => {
    const run = invalidRun({ ops: 20, seconds: 2 });
    const cases = (await named(run, 'testcase')).map(({ attributes }) => attributes.name);
    expect(cases).toEqual([
      'run',
      'checker linearizable',
      'checker availability',
      'threshold p99<50ms',
      'threshold throughput>10/s',
    ]);
    const types = (await named(run, 'failure')).map(({ attributes }) => attributes.type);
    expect(types.slice(0, 3)).toEqual(['invalid', 'invalid', 'threshold']);
    const [suite] = await named(run, 'testsuite');
    expect(suite?.attributes).toMatchObject({
      tests: '5',
      failures: String(types.length),
      errors: '0',
    });
  });

  it('fails for an unknown verdict, even if every checker passed', async () => {
    const failures = await named(
      with_({ valid: 'unknown', reason: 'no fault had an effect' }),
      'failure',
    );
    expect(failures.map(({ attributes }) => attributes)).toEqual([
      { type: 'unknown', message: 'no fault had an effect' },
    ]);
  });

  it('reports a harness failure as an error', async () => {
    const run = with_({ exitCode: 255, valid: 'unknown', reason: 'no Docker' });
    expect((await named(run, 'error'))[0]?.attributes).toEqual({
      type: 'harness',
      message: 'no Docker',
    });
  });

  it('includes the seed, the reproduction command and the plan as properties', async () => {
    const properties = (await named(valid, 'property')).map(({ attributes }) => attributes);
    expect(properties.slice(0, 2)).toEqual([
      { name: 'seed', value: '7' },
      { name: 'command', value: valid.command },
    ]);
    expect(properties).toContainEqual({ name: 'world', value: valid.plan.world });
  });

  it.each(hostileValues)('is well-formed and complete with %j everywhere', async (value) => {
    const all = await tags(hostileRun(value));
    const suite = all.find(({ name }) => name === 'testsuite');
    const shown = revealHiddenCharacters(value).replace(/\s+/gu, ' ').trim();
    expect(suite?.attributes.name).toBe(shown);
    expect(suite?.attributes.timestamp).toBe('1970-01-01T00:00:00');
    expect(all.filter(({ name }) => name === 'testcase')).toHaveLength(3);
  });

  it('is well-formed for any reason string', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), async (reason) => {
        await tags(with_({ valid: 'invalid', reason }));
      }),
    );
  });
});
