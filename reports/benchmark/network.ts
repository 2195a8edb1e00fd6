import { digits } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import type { Table } from '../table.ts';
import { type MeasuredCell, getRoundTripMs } from './cells.ts';
import { findMedianMs } from './latencies.ts';
import { buildSystemTable, metric } from './metrics-table.ts';
import { summarizeRounds } from './summary.ts';

/** Lists the regions in which a cell had clients. */
export function listRegions({ rounds }: MeasuredCell): string[] {
  return rounds[0]?.network?.clientRegions.map(({ region }) => region) ?? [];
}

/** Summarizes the median latency of one kind of operation in one client region. */
export function summarizeRegion({ rounds }: MeasuredCell, region: string, kind: string) {
  const all = rounds.flatMap(({ network }) => network?.clientRegions ?? []);
  return summarizeRounds(all, (each) => (each.region === region ? findMedianMs(each, kind) : null));
}

export const networkCaption =
  'Median read/write ms by client region; mean RTT in ms, achieved/requested';

/** Builds the table of the latencies in each client region, the leader and the round trip. */
export function buildNetworkTable(cells: readonly MeasuredCell[]): Table<MeasuredCell> {
  const rows = cells.filter(({ cell }) => cell.geography !== undefined);
  const regions = [...new Set(rows.flatMap(listRegions))];
  return buildSystemTable(rows, [
    ...regions.map((region) => metric(shorten(region, 30), (row) => formatMedians(row, region))),
    metric('RTT', formatRoundTrip),
    metric('leader', formatLeaders),
  ]);
}

function formatMedians(measured: MeasuredCell, region: string): string {
  const medians = ['read', 'write'].map((kind) => summarizeRegion(measured, region, kind));
  return medians.map((median) => digits(median?.mean ?? Number.NaN)).join('/');
}

function formatRoundTrip(measured: MeasuredCell): string {
  const links = measured.rounds[0]?.network?.roundTrips ?? [];
  const requestedMs = summarizeRounds(links, ({ rttMs }) => rttMs)?.mean ?? 0;
  return `${digits(getRoundTripMs(measured))}/${digits(requestedMs)}`;
}

function formatLeaders({ rounds }: MeasuredCell): string {
  const leaders = rounds.flatMap(({ network }) => network?.leaders ?? []);
  return [...new Set(leaders.map(({ region }) => region))].join(', ') || '–';
}
