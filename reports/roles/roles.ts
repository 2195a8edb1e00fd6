import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { NodeStatus } from '../../core/system/system.ts';
import {
  type ChartDefinition,
  type Series,
  type RoleMark,
  roundTime,
} from '../charts/definition.ts';
import { type ChartData, describeFaultBands } from '../charts/chart-data.ts';
import { count } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';

/** A period in which a node reported the same role. */
export interface RoleSpan {
  readonly node: string;
  readonly role: RoleMark;
  /** The Raft term or Paxos ballot round of a leader or candidate, otherwise `null`. */
  readonly term: number | null;
  readonly fromS: number;
  readonly toS: number;
}

/** Maximum number of spans to draw. The subtitle notes if there are more. */
const maxSpans = 4000;
const maxNodes = 200;

/**
 * Converts periodic samples of node status to the intervals in which each node had one role and
 * term, sorted by start time.
 */
export function roleSpans(statusSamples: readonly StatusSample[], endS: number): RoleSpan[] {
  const spans: RoleSpan[] = [];
  const current = new Map<string, RoleSpan>();
  const close = (span: RoleSpan, toS: number): void => {
    if (toS > span.fromS) spans.push({ ...span, toS });
  };
  for (const { timeNs, statuses } of statusSamples) {
    const timeS = Math.max(0, timeNs / 1e9);
    for (const [node, status] of Object.entries(statuses).slice(0, maxNodes)) {
      const before = current.get(node);
      const now = { node, ...toRoleAndTerm(status), fromS: timeS, toS: endS };
      if (before?.role === now.role && before.term === now.term) continue;
      if (before !== undefined) close(before, timeS);
      current.set(node, now);
    }
  }
  for (const span of current.values()) close(span, endS);
  return spans.sort((a, b) => a.fromS - b.fromS);
}

function toRoleAndTerm(status: NodeStatus | null): Pick<RoleSpan, 'role' | 'term'> {
  if (status === null) return { role: 'silent', term: null };
  const { term } = status;
  const role = status.role === 'equal' ? 'other' : status.role;
  // Omit the terms of followers, which would only clutter the chart.
  return { role, term: role === 'leader' || role === 'candidate' ? term : null };
}

const series: readonly { readonly role: RoleMark; readonly label: string }[] = [
  { role: 'leader', label: 'leader (L, with its term)' },
  { role: 'candidate', label: 'candidate' },
  { role: 'follower', label: 'follower' },
  { role: 'other', label: 'up, with no or another role' },
  { role: 'silent', label: 'no response' },
];

/**
 * Builds the chart of each node's self-reported role over time. Returns `null` without status
 * samples.
 */
export function rolesChart(
  subject: ChartData,
  statusSamples: readonly StatusSample[],
): ChartDefinition | null {
  const all = roleSpans(statusSamples, subject.endS);
  if (all.length === 0) return null;
  const spans = all.slice(0, maxSpans);
  const nodes = [...new Set(all.map(({ node }) => node))].sort(byNumber);
  const rows = new Map(nodes.map((node, row) => [node, row]));
  const cut = all.length > spans.length ? `; first ${count(spans.length)} spans` : '';
  return {
    name: 'roles',
    title: 'Roles of the nodes',
    subtitle: `${subject.line}; as reported by each node${cut}`,
    description: `Which node led when. ${describeLeaderTerms(all)} ${describeFaultBands(subject.bands)}`,
    xLabel: 'time (s)',
    xMax: subject.drawnS,
    idlePeriods: subject.idlePeriods,
    names: nodes.map((node) => shorten(node, 16)),
    yLabel: 'node',
    yUnit: '',
    yScale: 'linear',
    yMin: 0,
    yMax: nodes.length,
    series: series.flatMap(({ role, label }) =>
      seriesOf(role, label, { spans, rows, toPosition: subject.toPosition }),
    ),
    faults: subject.shades,
  };
}

interface Rows {
  readonly spans: readonly RoleSpan[];
  readonly rows: ReadonlyMap<string, number>;
  readonly toPosition: ChartData['toPosition'];
}

function seriesOf(role: RoleMark, label: string, { spans, rows, toPosition }: Rows): Series[] {
  const matching = spans.filter((span) => span.role === role);
  if (matching.length === 0) return [];
  const names = [...new Set(matching.map(nameOf))];
  const numbers = new Map(names.map((name, at) => [name, at]));
  return [
    {
      label,
      mark: role,
      drawn: 'spans',
      names,
      x: matching.map(({ fromS }) => roundTime(toPosition(fromS))),
      xEnd: matching.map(({ toS }) => roundTime(toPosition(toS))),
      y: matching.map(({ node }) => rows.get(node) ?? 0),
      nameOf: matching.map((span) => numbers.get(nameOf(span)) ?? 0),
    },
  ];
}

function nameOf({ role, term }: RoleSpan): string {
  if (role === 'leader') return `L ${String(term)}`;
  if (role === 'candidate') return `? ${String(term)}`;
  return role === 'silent' ? 'no response' : '';
}

const maxListedTerms = 12;

/** Describes the leader terms as text: `n2 led term 3 from 0.0 s to 4.1 s; …`. */
export function describeLeaderTerms(spans: readonly RoleSpan[]): string {
  const terms = spans.filter(({ role }) => role === 'leader');
  if (terms.length === 0) return 'No node reported being the leader.';
  const clauses = terms
    .slice(0, maxListedTerms)
    .map(
      ({ node, term, fromS, toS }) =>
        `${shorten(node, 16)} led term ${String(term)} from ${fromS.toFixed(1)} s to ${toS.toFixed(1)} s`,
    );
  const hidden = terms.length - maxListedTerms;
  return `${clauses.join('; ')}${hidden > 0 ? `; and ${count(hidden)} more` : ''}.`;
}

function byNumber(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}
