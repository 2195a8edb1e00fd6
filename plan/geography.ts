import type { WorldName } from '../core/cluster/cluster.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { UsageError, blameInput } from '../core/failure.ts';
import type { Geography, Regions } from '../core/cluster/geography.ts';
import { readJsonFile } from '../core/host/text-file.ts';
import { parseDuration } from './options/durations.ts';

/** Round numbers of the size that is usual between data centers. They describe no provider. */
const presets: readonly Regions[] = [
  {
    name: 'zones',
    regions: ['zone-a', 'zone-b', 'zone-c'],
    rttMs: [
      [0, 1, 2],
      [1, 0, 2],
      [2, 2, 0],
    ],
  },
  {
    name: 'continent',
    regions: ['virginia', 'ohio', 'oregon'],
    rttMs: [
      [0, 12, 60],
      [12, 0, 50],
      [60, 50, 0],
    ],
  },
  {
    name: 'world',
    regions: ['virginia', 'ireland', 'tokyo'],
    rttMs: [
      [0, 70, 150],
      [70, 0, 200],
      [150, 200, 0],
    ],
  },
];

/** TCP sends its first packet again after a second, so that no probe could measure more. */
const maxRttMs = 900;

/** Parses `--rtt` or `--regions`. Returns undefined if they add no delay. */
export function parseGeography(
  { rtt, regions }: { readonly rtt?: string | undefined; readonly regions?: string | undefined },
  world: WorldName,
): Geography | undefined {
  const geography = regions === undefined ? parseRtt(rtt) : loadRegions(regions);
  if (geography === undefined || supportsGeography(world)) return geography;
  throw new UsageError(`expected --world local or docker with --rtt or --regions, got ${world}`);
}

/** Whether a world can place its nodes at a distance. */
export function supportsGeography(world: WorldName): boolean {
  return worldTraits[world].hasGeography;
}

function parseRtt(text = '0'): Geography | undefined {
  if (text === '0' || text === '0ms') return undefined;
  const rttMs = parseDuration(text, '--rtt');
  if (rttMs <= maxRttMs) return { rttMs };
  throw new UsageError(`expected --rtt of at most ${maxRttMs}ms, got ${text}`);
}

function loadRegions(name: string): Regions {
  const names = presets.map((each) => each.name).join(', ');
  const problem = `--regions ${name} is neither a preset (${names}) nor a valid JSON file`;
  return presets.find((each) => each.name === name) ?? blameInput(problem, () => readRegions(name));
}

function readRegions(path: string): Regions {
  return validateRegions({ ...(readJsonFile(path) as object), name: path });
}

/** Throws if a saved geography is not one that the options can give. */
export function validateGeography(geography: Geography): void {
  if ('regions' in geography) validateRegions({ ...geography });
  else parseRtt(`${JSON.stringify(geography.rttMs)}ms`);
}

function validateRegions({
  name: path,
  regions,
  rttMs,
  ...places
}: Record<string, unknown>): Regions {
  if (!isNameList(regions) || new Set(regions).size < regions.length)
    reject('"regions" to be a list of different names', regions);
  for (const [field, names] of Object.entries(places)) {
    if (field !== 'nodes' && field !== 'clients')
      reject('only the fields regions, rttMs, nodes and clients', field);
    if (!isNameList(names) || names.some((name) => !regions.includes(name)))
      reject(`"${field}" to be a list of regions (${regions.join(', ')})`, names);
  }
  assertMatrix(rttMs, regions);
  // A round trip has no direction, but its measurements from both ends differ.
  const meanRttMs = rttMs.map((values, row) =>
    values.map((value, column) => (value + (rttMs[column]?.[row] ?? value)) / 2),
  );
  return { name: String(path), regions, rttMs: meanRttMs, ...places };
}

function assertMatrix(matrix: unknown, regions: readonly string[]): asserts matrix is number[][] {
  const isComplete = (list: unknown): list is unknown[] =>
    Array.isArray(list) && list.length === regions.length;
  if (!isComplete(matrix)) reject(`"rttMs" to have ${regions.length} rows, one per region`, matrix);
  for (const [row, from] of regions.entries()) {
    const values = matrix[row];
    if (!isComplete(values)) reject(`${regions.length} round trips in the row of ${from}`, values);
    for (const [column, to] of regions.entries()) {
      const value = values[column];
      const subject = `the round trip from ${from} to ${to}`;
      if (typeof value !== 'number' || value < 0 || value > maxRttMs)
        reject(`${subject} to be a number of milliseconds from 0 to ${maxRttMs}`, value);
      const reverse = column < row ? Number((matrix[column] as number[])[row]) : value;
      if (!isSameRoundTrip(value, reverse))
        reject(`${subject} to be about ${reverse}, as in the other direction`, value);
    }
  }
}

/** A larger difference is a typing error, or a matrix that is only half filled. */
function isSameRoundTrip(oneMs: number, otherMs: number): boolean {
  return Math.abs(oneMs - otherMs) <= Math.max(0.5, Math.min(oneMs, otherMs));
}

function isNameList(value: unknown): value is string[] {
  const isName = (each: unknown): boolean => typeof each === 'string' && each !== '';
  return Array.isArray(value) && value.length > 0 && value.every(isName);
}

function reject(expected: string, got: unknown): never {
  throw new Error(`expected ${expected}, got ${got === undefined ? 'none' : JSON.stringify(got)}`);
}
