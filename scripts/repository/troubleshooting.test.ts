import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { replayConditions } from '../../api/replay/conditions.ts';
import { roundConditions } from '../../benchmark/run/conditions.ts';
import { campaignConditions } from '../../campaign/conditions.ts';
import { scenarioConditions } from '../../explore/conditions.ts';
import { listConditions } from '../../explore/requests/conditions.ts';
import { runConditions } from '../../runner/verdict/conditions.ts';

const page = readFileSync(new URL('../../docs/troubleshooting.md', import.meta.url), 'utf8');
const section = page.split('\n## ').find((each) => each.startsWith('UNKNOWN verdicts\n')) ?? '';
const verdicts = readFileSync(new URL('../../docs/verdicts.md', import.meta.url), 'utf8');

/** The conditions of other commands than `run` have their remedy in the last cell of their row. */
const withRemedy = Array.from(
  verdicts.matchAll(/^\| `([\w-]+)`.*\| [^ |][^|]*\|$/gm),
  ([, id]) => id,
);

/** These are either met or violated. */
const neverUnknown = [
  'invariants-hold',
  'no-data-was-lost',
  'one-leader-remained',
  'no-protocol-threw',
  'no-run-failed',
  'no-known-bug-grew',
];

it.each([
  ['a run', runConditions],
  ['a campaign', campaignConditions],
  ['a replay', replayConditions],
  ['a scenario', scenarioConditions],
  ['a list of requests', listConditions],
  ['a benchmark round', roundConditions],
])('the manual has a remedy for each condition that can make %s UNKNOWN', (_, conditions) => {
  const ids = conditions.map(({ id }) => id).filter((id) => !neverUnknown.includes(id));
  expect(ids.filter((id) => !section.includes(`\`${id}\``) && !withRemedy.includes(id))).toEqual(
    [],
  );
});
