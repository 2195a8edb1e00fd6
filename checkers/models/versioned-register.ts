import { findPartitionPoint } from '../../core/collections/binary-search.ts';
import { type ExactNumber, addExact, compareExact, isInteger } from '../../core/exact-json.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { Model, ModelOperation, Versioning } from './model.ts';
import { formatValue, parseCasInput, partitionByKey, sameValue, toCanonicalJson } from './value.ts';
import type { VersionHint } from './versioning.ts';

/** A value, and the version that its write created. */
export interface Versioned<Version = number> {
  readonly value: Json;
  readonly version: Version;
}

interface State extends Versioned<ExactNumber> {
  /** Present while no result has revealed the version, which is then at least `version` and none of these. */
  readonly excluded?: readonly ExactNumber[];
}

const absent: State = { value: null, version: 0 };

/**
 * A register for each key, with a version that every write raises by any amount. `cas` takes
 * `[version, value]` and compares the version. `delete` resets the version to 0.
 */
export function versionedRegisterModel(init: Json | undefined, name: string): Model<State> {
  const model: Model<State> = {
    name,
    summary: 'each key is a register with a version that every write raises',
    operations: ['read', 'write', 'cas', 'delete', 'get', 'put'],
    usage: {
      exchanges:
        'read → {"value": 7, "version": 2}, null when absent; write value; cas [version, value]; delete; get and put as read and write',
      initial: '{"value": 7, "version": 1}; absent, with version 0, by default',
      advice:
        'It suits the conditional writes of ZooKeeper and Consul, and dtest never selects it by itself.',
    },
    init: parseVersioned(init ?? null, 'the initial value'),
    step,
    stateKey: ({ value, version, excluded }) =>
      `${version} ${excluded?.join() ?? 'exactly'} ${toCanonicalJson(value)}`,
    partition: partitionByKey,
    readOnly: (operation) => isRead(operation) || operation.phase === 'fail',
    effect: ({ op, phase, input, output }) => `${phase} ${op} ${toCanonicalJson([input, output])}`,
    versioning: {
      ...createVersioning({ toHint: requireSmall, toVersion: (hint) => hint }),
      specialize(operations) {
        const versions = [absent.version, model.init.version, ...operations.flatMap(listVersions)];
        if (
          versions.every(
            (each) => typeof each === 'number' && Number.isSafeInteger(each + operations.length),
          )
        )
          return model;
        return { ...model, versioning: createVersioning(createScale(versions, operations.length)) };
      },
    },
    describeOperation,
    describeState,
  };
  return model;
}

function step(state: State, operation: ModelOperation): readonly State[] {
  const { op, input, phase } = operation;
  if (isRead(operation)) {
    if (phase !== 'ok') return [state];
    const { value, version } = parseResult(operation);
    return sameValue(value, state.value) ? assumeVersion(state, version) : [];
  }
  if (op === 'delete') return [absent];
  if (op !== 'cas') return write(state, input, operation);
  const [expected, value] = parseCondition(operation);
  const [matching] = assumeVersion(state, expected);
  if (matching === undefined) return phase === 'ok' ? [] : [state];
  if (phase === 'fail') return excludeVersion(state, expected);
  const written = write(matching, value, operation);
  return phase === 'ok' || matching === state ? written : [...written, state];
}

function assumeVersion(state: State, version: ExactNumber): readonly State[] {
  const { value, excluded } = state;
  if (excluded === undefined) return version === state.version ? [state] : [];
  const isPossible = compareExact(version, state.version) >= 0 && !excluded.includes(version);
  return isPossible ? [{ value, version }] : [];
}

function excludeVersion(state: State, impossible: ExactNumber): readonly State[] {
  if (state.excluded === undefined) return [];
  const excluded = [...state.excluded, impossible].sort(compareExact);
  let { version } = state;
  for (; excluded[0] === version; excluded.shift()) version = addExact(version, 1);
  return [{ value: state.value, version, excluded }];
}

function write(state: State, value: Json, operation: ModelOperation): readonly State[] {
  const next = { value, version: addExact(state.version, 1), excluded: [] };
  const version = findNewVersion(operation);
  return version === null ? [next] : assumeVersion(next, version);
}

/** Converts between versions and the numbers in hints. */
interface Scale {
  readonly toHint: (version: ExactNumber) => number;
  readonly toVersion: (hint: number) => ExactNumber;
}

/** Without a scale, an operation with a large version has no hint. */
function requireSmall(version: ExactNumber): number {
  if (typeof version === 'number') return version;
  throw new Error(`expected a version below 2^53 for a hint, got ${version}`);
}

/** Shortens the distances between versions that a double would round, but leaves room for all updates in each. */
function createScale(mentioned: readonly ExactNumber[], updates: number): Scale {
  const versions = [...new Set(mentioned)].sort(compareExact);
  const hints: number[] = [];
  for (const [at, version] of versions.entries()) {
    const distance = compareExact(version, versions[at - 1] ?? version);
    hints.push((hints.at(-1) ?? 0) + Math.min(distance, updates + 1));
  }
  const convert = (
    given: ExactNumber,
    from: readonly ExactNumber[],
    to: readonly ExactNumber[],
  ) => {
    const at =
      findPartitionPoint(from.length, (each) => compareExact(from[each] ?? 0, given) <= 0) - 1;
    return addExact(to[at] ?? 0, compareExact(given, from[at] ?? 0));
  };
  return {
    toHint: (version) => Number(convert(version, versions, hints)),
    toVersion: (hint) => convert(hint, hints, versions),
  };
}

function createVersioning({ toHint, toVersion }: Scale): Versioning<State> {
  return {
    ofState: ({ version }) => toHint(version),
    ofOperation: (operation) => findVersions(operation, toHint),
    assumeVersion: (state, hint) => assumeVersion(state, toVersion(hint)),
    isGuaranteed: true,
  };
}

function findVersions(operation: ModelOperation, toHint: Scale['toHint']): VersionHint | null {
  const { op, input, phase } = operation;
  if (op === 'delete') return null;
  if (isRead(operation) && phase === 'ok') {
    const read = parseResult(operation);
    const version = toHint(read.version);
    return { version, reads: [{ value: read.value, version }] };
  }
  if (isRead(operation) || phase === 'fail') return {};
  const created = findNewVersion(operation);
  const version = created === null ? undefined : toHint(created);
  if (op !== 'cas') return { version, isUpdate: true, writes: [{ value: input }] };
  const [expected, value] = parseCondition(operation);
  return { version, replaces: toHint(expected), isUpdate: true, writes: [{ value }] };
}

function listVersions(operation: ModelOperation): readonly ExactNumber[] {
  if (isRead(operation)) return [parseResult(operation).version];
  const expected = operation.op === 'cas' ? parseCondition(operation)[0] : null;
  return [expected, findNewVersion(operation)].filter((version) => version !== null);
}

function parseResult({ op, output }: ModelOperation): State {
  return parseVersioned(output, `the result of ${op}`);
}

/** Whether a result has a version that this model checks. */
export function hasVersion(result: Json | undefined): boolean {
  return isObject(result) && result.version !== undefined;
}

/** An update may return `{"version": n}`. Any other output is its input or an acknowledgement. */
function findNewVersion({ op, input, output }: ModelOperation): ExactNumber | null {
  if (!isObject(output) || output.version === undefined || sameValue(input, output)) return null;
  return parseVersion(output.version, `the version that ${op} returned`);
}

function parseCondition(operation: ModelOperation): readonly [version: ExactNumber, value: Json] {
  const [version, value] = parseCasInput(operation);
  return [parseVersion(version, 'the version in cas [version, value]'), value];
}

/** Clients report an absent key as null, or as version 0 with the zero value of their type. */
function parseVersioned(given: Json, what: string): State {
  if (given === null) return absent;
  if (!isObject(given) || given.value === undefined || given.version === undefined) {
    throw new Error(
      `expected ${what} to be null or an object such as {"value": 7, "version": 1}, got ${formatValue(given)}`,
    );
  }
  const version = parseVersion(given.version, `the version in ${what}`);
  const isPlaceholder = version === 0 && (given.value === '' || given.value === 0);
  return isPlaceholder ? absent : { value: given.value, version };
}

function parseVersion(version: Json, what: string): ExactNumber {
  if (isInteger(version)) return version;
  throw new Error(`expected ${what} to be an integer, got ${formatValue(version)}`);
}

function isRead({ op }: ModelOperation): boolean {
  return op === 'read' || op === 'get';
}

function describeState({ value, version, excluded }: State): string {
  return `${formatValue(value)} at version ${version}${excluded ? ' or later' : ''}`;
}

function describeOperation(operation: ModelOperation): string {
  const { op, input, phase } = operation;
  if (op === 'delete') return op;
  if (isRead(operation)) {
    if (phase !== 'ok') return `${op} → unknown`;
    return `${op} → ${describeState(parseResult(operation))}`;
  }
  const version = findNewVersion(operation);
  const result = version === null ? '' : ` → version ${version}`;
  if (op !== 'cas') return `${op} ${formatValue(input)}${result}`;
  const [expected, value] = parseCondition(operation);
  const failed = phase === 'fail' ? ' (failed)' : '';
  return `cas ${formatValue(value)} at version ${expected}${result}${failed}`;
}
