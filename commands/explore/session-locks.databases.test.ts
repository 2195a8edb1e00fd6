import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { Exploration, ScenarioResult } from '../../core/run/exploration.ts';
import { defineSystem } from '../../systems/custom/definition.ts';
import { mysql, postgres } from '../../systems/databases/roles.ts';
import { explore } from './explore.ts';
import type { RequestList } from './scenario.ts';

const store = createSuiteDirectory();
const setup = join(store, 'schema.sql');
writeFileSync(
  setup,
  'CREATE TABLE reports (id int PRIMARY KEY, builds int); INSERT INTO reports VALUES (1, 0);',
);

describe.each([
  ['the advisory lock 41', 'the advisory lock 99', postgres],
  ["the named lock '41'", undefined, mysql],
])('%s', (name, ofLeader, defineDatabase) => {
  async function run(style: string): Promise<ScenarioResult> {
    const system = defineSystem({
      name: 'reports',
      roles: {
        db: defineDatabase({ setup }),
        web: {
          nodes: 1,
          command: [process.execPath, join(import.meta.dirname, 'testing/locking-app.ts')],
          env: ({ host, port, roles }) => ({
            HOST: host,
            PORT: port,
            DATABASE_URL: roles.db?.url ?? '',
            STYLE: style,
          }),
        },
      },
    });
    const list = {
      requests: { rebuild: ({ web }) => web.request('POST /rebuild') },
    } satisfies RequestList<'web'>;
    const { scenarios } = await explore(system, list, { store, faults: 'none', time: '10m' }).catch(
      (error: unknown) => (error as { exploration: Exploration }).exploration,
    );
    return scenarios[0] as ScenarioResult;
  }

  it('is a failure if its release goes to another connection', async () => {
    const { valid, failures } = await run('pooled');
    expect(valid).not.toBe('valid');
    expect(failures[0]?.message).toContain(`web left ${name} held by an idle connection`);
    expect(failures[0]?.steps.map(({ note }) => note)).toContain('its lock stayed held');
  });

  it('is none if it is released, although the application keeps another on purpose', async () => {
    const { failures, warnings } = await run('leader');
    expect(failures).toEqual([]);
    // MySQL is asked only for the names that dtest has seen in a run.
    expect(warnings.filter((each) => each.includes('keeps'))).toEqual(
      ofLeader === undefined ? [] : [`web keeps ${ofLeader} even without faults`],
    );
  });
});
