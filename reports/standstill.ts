import type { StandstillEvidence } from '../core/verdict/finding.ts';
import type { Results, RunWarning } from '../core/run/run.ts';
import { count as formatCount, plural } from './format.ts';

/** One part of the evidence that a cluster has stopped serving before any fault. */
export interface StandstillNotice extends RunWarning {
  readonly label: 'Served' | 'Failed' | 'Logged';
}

export function describeStandstill({
  findings = [],
}: Pick<Results, 'findings'>): StandstillNotice[] {
  const evidence = findings.find(({ standstill }) => standstill !== undefined)?.standstill;
  if (evidence === undefined) return [];
  const { successes, responses, logged } = evidence;
  const notices: StandstillNotice[] = [
    {
      label: 'Served',
      summary: 'the last operations that succeeded',
      log: successes.map(formatSuccess),
    },
    { label: 'Failed', summary: 'the responses since then', log: responses.map(formatResponse) },
  ];
  const shown = notices.filter(({ log }) => log.length > 0);
  if (logged === undefined) return shown;
  const { node, line, count, lines } = logged;
  const summary = `${node} began to log this at that time (line ${line} of nodes/${node}/node.log, ${plural(count, 'time')} in all)`;
  return [...shown, { label: 'Logged', summary, log: lines }];
}

function formatSuccess({
  atNs,
  node,
  request,
  response,
}: StandstillEvidence['successes'][number]): string {
  const when = atNs === undefined ? 'before the workload' : `at ${(atNs / 1e9).toFixed(3)} s`;
  return `${when}${node === undefined ? '' : `, on ${node}`}: ${request} → ${response}`;
}

function formatResponse({
  op,
  nodes,
  error,
  count,
}: StandstillEvidence['responses'][number]): string {
  return `${formatCount(count)} × ${op}${nodes.length === 0 ? '' : ` on ${nodes.join(', ')}`}: ${error}`;
}
