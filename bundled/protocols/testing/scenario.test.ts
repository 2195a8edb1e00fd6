import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeScenarios } from './scenario.ts';
import { type SequencerMessage, type SequencerState, sequencer } from './sequencer.ts';
import type { TranscriptText } from './scripted-cluster.ts';
import { replay } from './transcript.ts';

const text: TranscriptText<SequencerState, SequencerMessage> = {
  consensus: sequencer,
  message: (message) =>
    message.kind === 'order' ? `${message.index}:${String(message.command)}` : `${message.index}?`,
  record: String,
  state: ({ log }) => [`holds ${log.join(' ')}`],
};

describeScenarios(join(import.meta.dirname, 'scenarios'), () => text);

it('a transcript keeps its comments and replaces the outputs', () => {
  const transcript = '# why\nadd 1 2 by=3\n----\nold\nlines\n\nfail\n';
  const played = replay(transcript, ({ verb, positionals, named }) => {
    if (verb === 'fail') throw new Error('no');
    return [`${positionals.join('+')}, ${named.by ?? ''}`];
  });
  expect(played).toBe('# why\nadd 1 2 by=3\n----\n1+2, 3\n\nfail\n----\nerror: no\n');
});
