import { expect, it } from 'vitest';
import { createBundledModel } from '../../checkers/models/index.ts';
import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Finding } from '../../core/verdict/finding.ts';
import { listBugs } from '../bugs/run-bugs.ts';
import { findCauses } from '../causes.ts';
import { listAnomalies } from '../findings.ts';

/** Node n1 stores a value, shows it until the 3rd second, and has lost it in the 9th. */
const calls = [
  { op: 'write', value: 1, atS: 1 },
  { op: 'read', value: 1, atS: 3 },
  { op: 'read', value: null, atS: 9 },
] as const;

function createFinding(kind: Finding['kind'], node: string, atS: number): Finding {
  const signature = `${kind} of ${node}`;
  const checker = { crash: 'crashes', outage: 'liveness' }[kind as string] ?? 'log-patterns';
  const seen = { kind, signature, summary: signature, node, atNs: atS * 1e9 };
  return { ...seen, checker, evidence: { kind: 'statement' }, status: 'violation' };
}

async function listFailures(others: readonly Finding[]): Promise<string[]> {
  const events = calls.flatMap(({ op, value, atS }, at): OpEvent[] => {
    const call = { process: 0, op, value, node: 'n1' };
    return [
      { ...call, index: 2 * at, timeNs: atS * 1e9, phase: 'invoke' },
      { ...call, index: 2 * at + 1, timeNs: atS * 1e9 + 1e6, phase: 'ok' },
    ];
  });
  const history = historyOf(events);
  const verdict = await linearizable(createBundledModel('register')).check(history);
  const findings = [...listAnomalies(verdict), ...others];
  const causes = findCauses({ history, results: { verdict, findings } })!;
  const bugs = listBugs({ valid: 'invalid', verdict, findings, causes });
  return bugs.map(({ cause }) => cause!.violation.signature.replace(/^linearizable.*/u, 'loss'));
}

const crash = createFinding('crash', 'n1', 3.5);

it.each<[string, Finding[], string[]]>([
  ['a loss follows from the crash of its node', [crash], ['crash of n1']],
  ['but not from that of another', [createFinding('crash', 'n2', 3.5)], ['crash of n2', 'loss']],
  [
    'nor from one before the value was seen',
    [createFinding('crash', 'n1', 2)],
    ['crash of n1', 'loss'],
  ],
  [
    'the last line of a process belongs to its crash',
    [createFinding('logged-failure', 'n1', 3.4), crash],
    ['logged-failure of n1'],
  ],
  [
    'but an earlier line does not',
    [createFinding('logged-failure', 'n1', 1), crash],
    ['logged-failure of n1', 'crash of n1'],
  ],
  [
    'an outage follows from the crash after which its node never served',
    [createFinding('crash', 'n1', 9.5), createFinding('outage', 'n1', 20)],
    ['loss', 'crash of n1'],
  ],
  [
    'but not from one that it survived',
    [crash, createFinding('outage', 'n1', 20)],
    ['crash of n1', 'outage of n1'],
  ],
])('%s', async (_, findings, expected) => {
  expect(await listFailures(findings)).toEqual(expected);
});
