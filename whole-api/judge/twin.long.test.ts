import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type ApiDefinition, defineSystem, run } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';

const store = createSuiteDirectory();
const directory = join(import.meta.dirname, '../testing');
const program = ['/usr/bin/python3', '-S', join(directory, 'rows.py')];

async function simulate(bug: string, seed = 1, api: Partial<ApiDefinition> = {}) {
  const system = defineSystem({
    name: 'rows',
    nodes: 1,
    api: { description: join(directory, 'rows.http'), accept: ['[*, *]'], ...api },
    command: ({ address, dataDir }) => [...program, address, dataDir, bug],
  });
  const options = { world: 'sim', nemesis: 'kill:all', time: '24s', date: '2027-01-15' } as const;
  const { run: saved } = await run({ system, store, seed, ...options });
  return saved.results;
}

describe.skipIf(whyMachineUnsupported() !== null)('a twin whose identifiers have no gaps', () => {
  it('agrees with a correct service, apart from the requests that guess a number', async () => {
    const all = [];
    for (const seed of [1, 2, 3]) all.push(await simulate('none', seed));
    expect(all.map(({ valid }) => valid)).toEqual(['valid', 'valid', 'valid']);
    expect(JSON.stringify(all)).toContain('comparing the requests that guess an identifier');
  });

  it.for([
    ['refills', /later answer of POST \/notes .*: credit is/],
    ['freezes', /later answer of PUT \/users\/\d+ .*: the status is 404, but 200 without it/],
    ['reuses', /later answer of POST \/users .*: id is 33, but/],
  ] as const)('still shows the bug %s after a gap', async ([bug, reason]) => {
    const results = await simulate(bug);
    expect(results.valid).toBe('invalid');
    expect(results.reason).toMatch(reason);
  });

  it.for([
    ['does not blame a correct service for an owner', 'none', 'owner', 'isOwned'],
    ['does not pass a bug because of an amount', 'refills', 'amount', 'credit'],
  ] as const)('%s that lies in the gap', async ([, bug, name, field]) => {
    const post = (properties: object) => {
      const schema = { type: 'object', required: Object.keys(properties), properties };
      return { requestBody: { content: { 'application/json': { schema } } } };
    };
    const paths = {
      '/users': { get: {}, post: post({ text: { type: 'string' } }) },
      '/notes': { get: {}, post: post({ [name]: { enum: [15, 25, 35, 45, 55] } }) },
    };
    const description = join(store, `${name}.json`);
    writeFileSync(description, JSON.stringify({ openapi: '3.1.0', paths }));
    const results = await simulate(bug, 2, { description });
    expect(results.reason).toContain(`${field}, but a sequence that skips numbers`);
    expect(results.valid).toBe('unknown');
  });

  it('doubts a higher number that is no identifier, until it is declared', async () => {
    const results = await simulate('doubles');
    expect(results.valid).toBe('unknown');
    expect(results.reason).toMatch(/skips numbers .* ignore: \['POST \/notes charged'\]/);
    expect((await simulate('doubles', 1, { ignore: ['POST /notes charged'] })).valid).toBe('valid');
  });
});
