import type { FullStatus } from '../../../core/system/system.ts';
import { type Metric, formatMetricName, metricsContentType, formatMetrics } from './metrics.ts';
import { type Page, type Pages, createTextPage } from './server.ts';

/** The data source of the HTTP endpoints. */
export interface StatusSource {
  /** Returns why this node cannot serve requests, or null if it can. */
  unhealthy(): string | null;
  /** Returns null until the log is recovered. */
  status(): FullStatus | null;
  /** Names of the counters that can decrease. */
  readonly gauges: ReadonlySet<string>;
}

/** Creates the handlers of the HTTP endpoints, such as `/healthz`, `/status` and `/metrics`. */
export function createPages(source: StatusSource): Pages {
  return {
    '/healthz': () => {
      const reason = source.unhealthy();
      return reason === null ? createTextPage(200, 'ok') : createTextPage(503, reason);
    },
    '/status': () => withStatus(source, (status) => json(status)),
    '/metrics': () =>
      withStatus(source, (status) => ({
        status: 200,
        contentType: metricsContentType,
        body: formatMetrics(collectMetrics(status, source.gauges)),
      })),
  };
}

function withStatus(source: StatusSource, page: (status: FullStatus) => Page): Page {
  const status = source.status();
  return status === null ? createTextPage(503, source.unhealthy() ?? 'not ready') : page(status);
}

function json(value: unknown): Page {
  return { status: 200, contentType: 'application/json', body: `${JSON.stringify(value)}\n` };
}

const roles = ['leader', 'follower', 'candidate', 'other'] as const;

function collectMetrics(status: FullStatus, gauges: ReadonlySet<string>): readonly Metric[] {
  const gauge = (name: string, help: string, value: number): Metric => ({
    name: formatMetricName('dtest', name),
    help,
    type: 'gauge',
    samples: [{ value }],
  });
  const counters = Object.entries(status.counters).map(([name, value]): Metric => {
    const isGauge = gauges.has(name);
    return {
      name: formatMetricName('dtest', name, ...(isGauge ? [] : ['total'])),
      help: `The node's count of ${name}.`,
      type: isGauge ? 'gauge' : 'counter',
      samples: [{ value }],
    };
  });
  return [
    {
      name: 'dtest_node_info',
      help: 'The id of this node and of the leader that it knows.',
      type: 'gauge',
      samples: [{ labels: { id: status.id, leader: status.leader ?? '' }, value: 1 }],
    },
    {
      name: 'dtest_role',
      help: '1 for the current role of the node, otherwise 0.',
      type: 'gauge',
      samples: roles.map((role) => ({ labels: { role }, value: role === status.role ? 1 : 0 })),
    },
    gauge('term', 'The Raft term or the round of the Paxos ballot.', status.term),
    gauge('commit_index', 'The highest log index known to be committed.', status.commitIndex),
    gauge(
      'applied_index',
      'The highest log index applied to the state machine.',
      status.appliedIndex,
    ),
    ...counters,
  ];
}
