// Sends generated requests without faults, and shows those that the service never accepts.
import { apiWorkloadName, isAccepted } from '../../core/api/description.ts';
import { type Transcript, listWrites } from '../../whole-api/script.ts';
import { messageOf } from '../../core/message-of.ts';
import { maskExternalText } from '../../core/secrets/mask.ts';
import { shorten } from '../../core/visible-text.ts';
import { count, plural } from '../../reports/format.ts';
import { executeUnsaved } from '../../whole-api/judge/controls.ts';
import { countWrites } from '../../whole-api/judge/coverage.ts';
import { prepareTest, resolveWithParts } from '../../plan/resolve-test.ts';
import { resolveParts } from '../../plan/registry/parts.ts';
import { whyWorldUnsupported } from '../../plan/worlds/compatibility.ts';
import type { ClusterTrial } from './create-trial.ts';
import type { FinalTrial } from './try-hypotheses.ts';
import type { Exchange, TryCheck } from './try-check.ts';

const maxRefusals = 3;
const check = {
  did: 'send generated requests',
  workload: apiWorkloadName,
  expected: 'accepted writes',
};

/** Starts its own cluster, which has no route out. Resolves with no check if the system has no `api`. */
export async function tryGeneratedRequests(
  { world, flags, signal, onProgress }: Omit<ClusterTrial, 'changes'>,
  { system, nodes, milestones }: FinalTrial,
  isWorldNamed: boolean,
): Promise<TryCheck[]> {
  if (system.driver.api === undefined || !milestones.includes('ready')) return [];
  const parts = resolveParts(apiWorkloadName, system);
  // `run api` would choose local processes too, where the client has got Docker.
  const worldName = isWorldNamed || world.name !== 'docker' ? world.name : 'local';
  const obstacle = whyWorldUnsupported(parts.system, worldName);
  if (obstacle !== null) return [{ ...check, came: obstacle, result: 'wrong' }];
  onProgress?.('sending generated requests');
  try {
    const { set, timeout } = flags;
    const test = await resolveWithParts(parts, { set, timeout, nodes, nemesis: 'none', seed: 1 });
    const plan = (await prepareTest(test, worldName, { signal })).createPlan();
    const { api, cutShort } = await executeUnsaved(plan, parts, signal);
    const problem = api?.transcript.problem ?? cutShort;
    if (api !== undefined && problem === null) return [assess(api.transcript)];
    return [{ ...check, came: problem ?? 'no request was sent', result: 'wrong' }];
  } catch (error) {
    signal?.throwIfAborted();
    return [{ ...check, came: messageOf(error), result: 'wrong' }];
  }
}

function assess(transcript: Transcript): TryCheck {
  const { sent, accepted } = countWrites(transcript);
  const came = `${count(accepted)} of ${plural(sent, 'generated write')} were accepted`;
  const refused = [...Map.groupBy(listWrites(transcript.steps), ({ operation }) => operation)]
    .map(([operation, writes]) => ({
      operation,
      exchanges: writes.flatMap(({ id }) => transcript.exchanges.get(id) ?? []),
    }))
    .filter(
      ({ exchanges }) =>
        exchanges.length > 0 && !exchanges.some(({ answers }) => isAccepted(answers[0])),
    )
    .sort((one, other) => other.exchanges.length - one.exchanges.length);
  const result = accepted === 0 ? 'wrong' : 'good';
  if (refused.length === 0) return { ...check, came, result };
  const exchanges = refused.slice(0, maxRefusals).flatMap((each) =>
    each.exchanges.slice(-1).map(({ text, answers: [answer] }): Exchange => ({
      request: maskExternalText(shorten(text, 200)),
      response: maskExternalText(shorten(`${answer?.status} ${JSON.stringify(answer?.body)}`, 200)),
    })),
  );
  const next = `${refused[0]?.operation}${refused.length > 1 ? ` and ${count(refused.length - 1)} more` : ''} refused every request; an \`example\` in the description, or \`api.headers\`, may help`;
  return { ...check, came, result, exchanges, next };
}
