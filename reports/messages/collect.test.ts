import { describe, expect, it } from 'vitest';
import type { EvidenceRegion } from '../operations/evidence-regions.ts';
import { createMessageCollector } from './collect.ts';

const suspicion: EvidenceRegion = {
  name: '1: key 2',
  key: '2',
  fromNs: 1e9,
  toNs: 2e9,
  focusFromNs: 1.9e9,
  focusToNs: 2e9,
  blamed: [],
  operations: [],
};
const link = { from: 'n1', to: 'n2' };

describe('the messages around a violation', () => {
  it('are those sent during it, with their arrival times', () => {
    const collector = createMessageCollector([suspicion], ['n1', 'n2']);
    collector.sends(link, 0.5e9, { kind: 'append', term: 1 })(0.6e9);
    const arrived = collector.sends(link, 1.95e9, { kind: 'append', term: 2, entries: [] });
    collector.sends(link, 1.96e9, { kind: 'vote', term: 3 });
    arrived(1.97e9);
    arrived(1.99e9);
    collector.sends(link, 3e9, { kind: 'append', term: 4 });
    const [window] = collector.finish().windows;
    expect(window!.messages).toEqual([
      { ...link, sentNs: 1.95e9, arrivedNs: 1.97e9, kind: 'append', text: 'term 2, entries []' },
      { ...link, sentNs: 1.96e9, arrivedNs: null, kind: 'vote', text: 'term 3' },
    ]);
    expect(window!.omitted).toBe(0);
  });

  it('take the kind of the innermost message if nested', () => {
    const collector = createMessageCollector([suspicion], ['n1', 'n2']);
    collector.sends(link, 1.95e9, { kind: 'agree', message: { kind: 'commit', index: 7 } });
    collector.sends(link, 1.95e9, 'no object');
    const [window] = collector.finish().windows;
    expect(window!.messages.map(({ kind, text }) => [kind, text])).toEqual([
      ['commit', 'index 7'],
      ['message', 'no object'],
    ]);
  });

  it('are limited to the nearest, and the rest are counted', () => {
    const collector = createMessageCollector([suspicion], ['n1', 'n2']);
    for (let at = 0; at < 30_000; at++) {
      collector.sends(link, 1e9 + at * 3e4, { kind: 'append', blob: 'x'.repeat(10_000) });
    }
    const [window] = collector.finish().windows;
    expect(window!.messages).toHaveLength(800);
    expect(window!.omitted).toBe(29_200);
    expect(window!.messages[0]!.sentNs).toBeGreaterThan(1.87e9);
    expect(window!.fromNs).toBe(window!.messages[0]!.sentNs);
    expect(JSON.stringify(window).length).toBeLessThan(400_000);
  });

  it('include the log entries of the nodes', () => {
    const collector = createMessageCollector([suspicion], ['n1', 'n2']);
    collector.logs('n1', 0.1e9, 'too early');
    collector.logs('n1', 1.5e9, 'leads');
    expect(collector.finish().windows[0]!.notes).toEqual([
      { node: 'n1', timeNs: 1.5e9, text: 'leads' },
    ]);
  });
});
