import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import { run } from '../run/run.ts';
import { replayOptions } from './options.ts';
import { openSaved } from './saved-source.ts';

const store = createSuiteDirectory();

it('a replay keeps, changes or drops the distance of a run, with its timeouts', async () => {
  const cluster = { world: 'local', nodes: 2, rtt: '60ms', set: { heartbeatMs: '70' } };
  const load = { workload: 'register', time: '1s', rate: 20, nemesis: 'none' };
  const { path } = await run({ ...cluster, ...load, store });
  const open = (given: object) =>
    openSaved(path, validateOptions(replayOptions, { ...given, store }), () => undefined);
  const kept = await open({});
  expect(kept.plan).toMatchObject({ geography: { rttMs: 60 }, settings: { electionMs: '360' } });
  expect(JSON.stringify([kept.saved?.test, kept.saved?.results])).toContain(
    '"roundTrips":["n1–n2 ',
  );
  expect(await open({ rtt: '100ms' })).toMatchObject({
    isChanged: true,
    plan: { settings: { heartbeatMs: '70', electionMs: '600', electionSpreadMs: '600' } },
  });
  expect((await open({ rtt: '0' })).plan).toMatchObject({
    geography: undefined,
    settings: { electionMs: '300' },
  });
  expect((await open({ world: 'sim' })).plan.geography).toBeUndefined();
});
