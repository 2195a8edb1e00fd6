import { formatRow } from './wrap.ts';

/** The terms of dtest's output that have no such meaning in ordinary technical English. */
const meanings: Readonly<Record<string, string>> = {
  ambush: 'a fault that waits for a critical moment, such as an election',
  bystander: 'a node that reports that it neither leads nor follows',
  combination: 'one choice of system, workload, faults and settings',
  indeterminate: 'an operation that may or may not have taken effect',
  nemesis: 'the faults to inject',
  process: 'in a numbered step, a client',
  swarm: 'each seed varies the load and the faults',
};

/** Returns a row that explains the terms in a text, or none if it has no such term. */
export function explainTerms(text: string): readonly string[] {
  const used = Object.entries(meanings).filter(([term]) => text.includes(term));
  const explained = used.map(([term, meaning]) => `${term}: ${meaning}`).join('; ');
  return used.length === 0 ? [] : [formatRow(['terms', explained])];
}
