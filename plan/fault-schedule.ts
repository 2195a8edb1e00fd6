import { extname, resolve } from 'node:path';
import { readJsonFile } from '../core/host/text-file.ts';
import { isObject } from '../core/json.ts';
import { assertKnown } from '../core/options/nearest.ts';
import { type Fault, type Intensity, intensities } from '../core/faults/nemesis.ts';
import { UsageError, blameInput } from '../core/failure.ts';
import { importFile } from './registry/import-file.ts';
import type { RunChoices } from './options.ts';

/** One entry of a fault schedule (`--nemesis-file`, or an array as `nemesis`). Times are strings such as `5s` or `500ms`. */
export interface ScheduledFault {
  /**
   * A fault as in `--nemesis`: `kill`, `kill:leader`, `kill:db` or `partition:web/db`. Without a
   * variant, the seed picks one.
   */
  readonly fault: string;
  /** When it starts, measured from the start of the workload, or `end` for a final `kill:all`. Default: immediately. */
  readonly at?: string;
  /** How long it lasts. Default: 5s, or a random duration with `every`. */
  readonly for?: string;
  /**
   * The nodes to target, even if they are a majority: IDs, names such as `web-2`, or whole roles.
   * Default: at most a minority.
   */
  readonly nodes?: readonly string[];
  /**
   * The node that stands for the leader. If another one leads, the targets move with it: with
   * `"leader": "n1"`, `"nodes": ["n1", "n2"]` means the leader and the next node.
   */
  readonly leader?: string;
  /** Fixes the fault's random choices, such as the direction of a cut. Default: derived from the run's seed. */
  readonly seed?: number;
  /** Wait until this many new leaders have been observed since the workload started. */
  readonly afterElections?: number;
  /** Repeat the fault at random times, with this mean interval. */
  readonly every?: string;
  /** When a repeating fault stops. Default: the end of the run. */
  readonly until?: string;
  /** How severe it is. Default: the value of `--nemesis-intensity`. */
  readonly intensity?: Intensity;
  /** For `corrupt`: a path in the node's data directory. `*` is a wildcard. */
  readonly file?: string;
  /**
   * The exact fault, as `replay` and `shrink` write it if `nodes` cannot express it. Remove it to let
   * the other fields choose the targets and parameters.
   */
  readonly recorded?: Pick<Fault, 'targets' | 'summary' | 'data'>;
}

export interface FaultSchedule {
  /** Its file. Absent if it was given as a value. */
  readonly path?: string;
  readonly faults: readonly ScheduledFault[];
}

const example = '[{ "fault": "kill:leader", "at": "5s", "for": "3s" }]';

/**
 * Reads and validates the fault schedule of a run, if it has one: a file, or a JSON array in place of
 * the names of faults. Throws `UsageError` before the run starts if it is invalid.
 */
export async function findFaultSchedule(
  options: Partial<RunChoices>,
): Promise<FaultSchedule | undefined> {
  const { nemesis = '', nemesisFile, nemesisInterval } = options;
  if (nemesisFile !== undefined) return readFaultSchedule(nemesisFile);
  if (!nemesis.trimStart().startsWith('[')) return undefined;
  if (nemesisInterval !== undefined) {
    throw new UsageError(
      'expected a fault schedule or --nemesis-interval, got both; use "every" in the schedule',
    );
  }
  return { faults: parseSchedule(parseJson(nemesis, valueName)) };
}

/** Reads and validates the fault schedule in a file. */
export async function readFaultSchedule(
  given: string,
  { mayBeEmpty = false }: { readonly mayBeEmpty?: boolean } = {},
): Promise<FaultSchedule> {
  const path = resolve(given);
  const content = await readContent(path);
  const isEmpty = Array.isArray(content) && content.length === 0;
  return { path, faults: mayBeEmpty && isEmpty ? [] : parseSchedule(content, path) };
}

/** How messages refer to a schedule that has no file. */
const valueName = '--nemesis';

function parseSchedule(found: unknown, path = valueName): ScheduledFault[] {
  if (!Array.isArray(found) || found.length === 0) {
    const got = Array.isArray(found) ? 'an empty one' : describeValue(found);
    throw new UsageError(`${path}: expected an array of faults, such as ${example}, got ${got}`);
  }
  return found.map((fault: unknown, at) =>
    blameInput(nameEntry(path, at), () => parseEntry(fault)),
  );
}

/** Names the entry with this index in a schedule, for error messages. */
export function nameEntry(path: string | undefined, at: number): string {
  return `${path ?? valueName}, fault ${at + 1}`;
}

async function readContent(path: string): Promise<unknown> {
  const extension = extname(path).toLowerCase();
  if (['.ts', '.mts', '.js', '.mjs'].includes(extension)) return importFile(path);
  if (extension !== '.json') {
    throw new UsageError(`expected --nemesis-file to end in .json, .ts or .js, got ${path}`);
  }
  return blameInput(`expected a fault schedule such as ${example}`, () => readJsonFile(path));
}

function parseJson(text: string, source: string): unknown {
  return blameInput(`expected JSON in ${source}, such as ${example}`, (): unknown =>
    JSON.parse(text),
  );
}

const stringFields = ['fault', 'at', 'for', 'every', 'until'];
/** The fields that a recorded fault has already decided. */
const choiceFields = ['nodes', 'intensity', 'file', 'every', 'afterElections'];

function parseEntry(value: unknown): ScheduledFault {
  if (!isObject(value)) {
    throw new Error(`expected an object, got ${describeValue(value)}`);
  }
  const entries = Object.entries(value).filter(([, each]) => each !== undefined);
  assertKnown(
    entries.map(([name]) => name),
    [...stringFields, 'nodes', 'leader', 'seed', 'afterElections', 'intensity', 'file', 'recorded'],
    'a field',
  );
  for (const [name, each] of entries) validateField(name, each);
  const fault = Object.fromEntries(entries) as unknown as Partial<ScheduledFault>;
  if (fault.fault === undefined) throw new Error('expected "fault", such as "kill", got none');
  if (fault.until !== undefined && fault.every === undefined) {
    throw new Error('expected "for" to say how long it lasts; "until" goes with "every"');
  }
  if (fault.every !== undefined && fault.afterElections !== undefined) {
    throw new Error('expected "every" or "afterElections", got both');
  }
  const rival = choiceFields.find((name) => name in fault);
  if (fault.recorded !== undefined && rival !== undefined) {
    throw new Error(`expected "recorded" or "${rival}", got both; remove one of them`);
  }
  return { ...fault, fault: fault.fault };
}

function validateField(name: string, value: unknown): void {
  const reject = (wanted: string): never => {
    throw new Error(`expected "${name}" to be ${wanted}, got ${describeValue(value)}`);
  };
  if (name === 'nodes') {
    const isList = Array.isArray(value) && value.every((each) => typeof each === 'string');
    if (!isList || value.length === 0) reject('an array of nodes, such as ["n1", "n2"]');
  } else if (name === 'afterElections') {
    if (!Number.isInteger(value) || Number(value) < 1) reject('a positive integer');
  } else if (name === 'seed') {
    if (!Number.isSafeInteger(value) || Number(value) < 0) reject('a non-negative integer');
  } else if (name === 'leader') {
    if (typeof value !== 'string') reject('a node, such as "n1"');
  } else if (name === 'intensity') {
    if (!intensities.some((each) => each === value)) reject(`one of ${intensities.join(', ')}`);
  } else if (name === 'recorded') {
    if (!isRecordedFault(value)) reject('an object with "targets", "summary" and "data"');
  } else if (name === 'file') {
    if (typeof value !== 'string' || value === '') reject('a path, such as "wal/*"');
  } else if (typeof value !== 'string') {
    reject(name === 'fault' ? 'a string, such as "kill"' : 'a string with a unit, such as "5s"');
  }
}

function isRecordedFault(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { targets, summary, data, ...others } = value;
  const hasTargets = Array.isArray(targets) && targets.every((each) => typeof each === 'string');
  return (
    hasTargets && typeof summary === 'string' && isObject(data) && Object.keys(others).length === 0
  );
}

function describeValue(value: unknown): string {
  // A module can contain values that JSON cannot represent.
  if (value === undefined || typeof value === 'function') return typeof value;
  return JSON.stringify(value).slice(0, 80);
}
