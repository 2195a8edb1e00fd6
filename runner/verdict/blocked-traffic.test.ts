import { expect, it } from 'vitest';
import { classifyBlockedTraffic } from './blocked-traffic.ts';
import type { IncarnationSpan } from './incarnation-spans.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { LinkSample } from '../faults/link-use.ts';

const second = 1e9;

/** Cuts n1 → n2 from second 10 to second 15. */
const partition: FaultWindow = {
  faultId: 0,
  fault: 'partition',
  targets: ['n1'],
  cut: [{ from: 'n1', to: 'n2' }],
  beginNs: 10 * second,
  activeNs: 10 * second,
  healNs: 15 * second,
  endNs: 16 * second,
  dropped: 1,
  impaired: null,
  tally: null,
  reportsEffect: false,
};

function sample(at: number, fate: 'delivered' | 'blocked', from = 'n2'): LinkSample {
  const link = { from, to: 'n1', delivered: 0, blocked: 0, [fate]: 1 };
  return { fromNs: at * second, toNs: (at + 0.2) * second, links: [link] };
}

/** n2 is down between the two given seconds; the other nodes run all the time. */
function listIncarnationSpans([downAt, upAt]: readonly number[]): IncarnationSpan[] {
  const whole = (node: string): IncarnationSpan => ({ node, startNs: -second, endNs: Infinity });
  const n2 =
    downAt === undefined || upAt === undefined
      ? [whole('n2')]
      : [
          { ...whole('n2'), endNs: downAt * second },
          { ...whole('n2'), startNs: upAt * second },
        ];
  return [whole('n1'), whole('n3'), ...n2];
}

const blocked = sample(13, 'blocked');
const slow = { ...blocked, toNs: 20 * second };
const heartbeats = [1, 2, 3, 4].map((at) => sample(at, 'delivered'));
const joins = [-0.9, 15.1, 15.3, 17].map((at) => sample(at, 'delivered'));

it.each([
  { result: 'flowing', of: 'the first message on a link', samples: [blocked], down: [] },
  { result: 'nothing', of: 'an idle link', samples: heartbeats, down: [] },
  { result: 'nothing', of: 'another link', samples: [sample(13, 'blocked', 'n3')], down: [] },
  { result: 'nothing', of: 'another partition', samples: [sample(7, 'blocked')], down: [] },
  { result: 'reconnects', of: 'a rejoin', samples: [blocked, ...joins], down: [11, 12] },
  { result: 'reconnects', of: 'a rejoin just after a kill', samples: [blocked], down: [8, 9] },
  { result: 'flowing', of: 'a busy link', samples: [blocked, ...heartbeats], down: [11, 12] },
  { result: 'flowing', of: 'traffic before a kill', samples: [blocked], down: [14, 16] },
  { result: 'flowing', of: 'a slow count that spans a kill', samples: [slow], down: [17, 18] },
  { result: 'reconnects', of: 'a dead node', samples: [blocked, ...heartbeats], down: [9, 16] },
])('a partition blocked $result in the case of $of', ({ result, samples, down }) => {
  const record = {
    samples,
    bypassed: [],
    incarnations: listIncarnationSpans(down),
    windows: [partition],
  };
  expect(classifyBlockedTraffic(partition, record)).toBe(result);
});
