// The races of a run: those that it generates after its other rounds, or the one that its plan lists.
import type { ApiDriver, ApiOperation } from '../../core/api/description.ts';
import type { Race } from '../../core/api/script.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { RunContext } from '../../runner/run-context.ts';
import type { Sequence } from '../perform/sequence.ts';
import type { RequestSource } from '../requests/requests.ts';
import { isDeclared } from './accept.ts';
import { RaceClient } from './client.ts';
import type { RaceRecord } from './record.ts';
import { repeatRace } from './repeat.ts';
import { Search } from './search.ts';

export interface RaceContext {
  readonly run: RunContext;
  readonly driver: ApiDriver;
  readonly sequence: Sequence;
}

/** They come last, so that they change neither the other rounds of a seed nor their control runs. */
export async function searchRaces(
  context: RaceContext,
  source: RequestSource,
  operations: readonly ApiOperation[],
): Promise<RaceRecord> {
  const { sequence } = context;
  const { differences, outage } = sequence.getTranscript();
  if (isDeclared(context.driver.accepted, ['*', '*']))
    return { kind: 'skipped', reason: '`accept` lists every pair' };
  if (sequence.listReplicas().length > 0)
    return { kind: 'skipped', reason: 'they need a single node; use --nodes 1' };
  // A program that loses writes with its power does so in most simulated seeds, and would never be raced.
  const { hasVirtualTime } = worldTraits[context.run.test.plan.world];
  if ((differences.length > 0 && !hasVirtualTime) || outage !== undefined)
    return { kind: 'skipped', reason: 'a fault had already changed an answer' };
  using client = connect(context);
  return await new Search(client, source, operations).perform();
}

export async function performRace(context: RaceContext, race: Race): Promise<RaceRecord> {
  using client = connect(context);
  return await repeatRace(client, race);
}

function connect({ run, driver, sequence }: RaceContext): RaceClient {
  return new RaceClient(run, driver, sequence.getWriter(), sequence.requester);
}
