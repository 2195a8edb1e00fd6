import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ScriptedCluster, type TranscriptText } from './scripted-cluster.ts';
import { replay } from './transcript.ts';

/** Defines a test for each transcript in a directory. */
export function describeScenarios<State, Message>(
  directory: string,
  createText: () => TranscriptText<State, Message>,
): void {
  describe('a scenario matches its transcript (DTEST_UPDATE=1 rewrites it)', () => {
    it.each(readdirSync(directory))('%s', (name) => {
      const path = join(directory, name);
      const written = readFileSync(path, 'utf8');
      const played = playScenario(written, createText());
      if (process.env.DTEST_UPDATE === '1') writeFileSync(path, played);
      else expect(played).toBe(written);
    });
  });
}

/**
 * Runs a transcript against a new cluster and returns it with the actual outputs. The commands are:
 *
 * - `nodes 3 name=value …`: starts this many nodes with these settings.
 * - `tick n1`: advances the clock to n1's next timer. `wait 300`: advances it by 300 ms.
 * - `propose n1 x y`, `read n1`: makes requests, which are numbered from 1.
 * - `members n1 n2 n3`, `transfer n1 n2`: asks n1 for these members, or to transfer leadership to
 *   n2. These are numbered too.
 * - `deliver n2`: delivers n2's messages; with `from=n1` only that sender's, with `count=1` only
 *   the oldest.
 * - `drop n2`: drops n2's messages, with the same options. `repeat n2`: delivers them and keeps a
 *   copy.
 * - `sync n1`: makes n1's writes durable.
 * - `stabilize n1 n2`: syncs and delivers among these (or all) nodes until they are idle. Other
 *   messages stay in flight.
 * - `crash n1`, `crash n1 keep=2`, `start n1`, `compact n1`.
 * - `show n1 n2`: prints the state of these (or all) nodes. `mail`: lists the in-flight messages.
 */
export function playScenario<State, Message>(
  transcript: string,
  text: TranscriptText<State, Message>,
): string {
  let cluster: ScriptedCluster<State, Message> | undefined;
  return replay(transcript, (command) => {
    if (command.verb === 'nodes') {
      cluster = new ScriptedCluster(text, Number(command.positionals[0]), command.named);
      return [];
    }
    if (cluster === undefined) throw new Error('expected `nodes` as the first command');
    return cluster.execute(command);
  });
}
