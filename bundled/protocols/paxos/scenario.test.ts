import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { describeScenarios, playScenario } from '../testing/scenario.ts';
import { createPaxosText } from './testing/transcript-text.ts';
import { paxosBugs } from './bugs/index.ts';
import { paxos } from './paxos.ts';
import { withSafetyOracle } from './testing/safety-oracle.ts';

const directory = join(import.meta.dirname, 'scenarios');
const read = (name: string): string => readFileSync(join(directory, name), 'utf8');

describeScenarios(directory, () => createPaxosText(withSafetyOracle(paxos)));

/**
 * Bugs too rare for random testing. Each is detected by a script that the correct protocol passes.
 */
describe.each([
  ['paxos-promise-not-durable', 'attack-power-after-promise.txt', 'one chosen value'],
  ['paxos-ballot-reuse', 'attack-restart-in-ballot.txt', 'one value a ballot'],
  ['paxos-accept-keeps-promise', 'attack-late-accept.txt', 'one chosen value'],
  ['paxos-accept-ignores-promise', 'attack-late-accept.txt', 'one chosen value'],
  ['paxos-one-ballot-var', 'attack-dead-candidate.txt', 'one chosen value'],
  ['paxos-stale-promise', 'attack-held-promise.txt', 'one chosen value'],
  ['paxos-old-quorum', 'attack-former-members.txt', 'one chosen value'],
  ['paxos-enter-unprepared', 'attack-new-members.txt', 'one chosen value'],
] as const)('%s', (id, script, violated) => {
  const bug = paxosBugs.find((each) => each.name === id);

  it(`is detected by ${script}`, () => {
    const played = playScenario(read(script), createPaxosText(withSafetyOracle(bug!.plant(paxos))));
    expect(played).toContain(`error: ${violated}`);
  });

  it('is detected by a script that the correct protocol passes', () => {
    expect(read(script)).not.toContain('error:');
  });
});
