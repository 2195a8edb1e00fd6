import { type Json, isObject } from '../../core/json.ts';
import type { Model, ModelOperation } from './model.ts';
import { formatValue, parseCasInput, partitionByKey, sameValue, toCanonicalJson } from './value.ts';
import type { VersionHint } from './versioning.ts';

/** A value, and the number of writes that led to it. */
export interface Versioned {
  readonly value: Json;
  readonly version: number;
}

const absent: Versioned = { value: null, version: 0 };

/**
 * A register for each key, with a version that every write increments. `cas` takes `[version,
 * value]` and compares the version. `delete` resets the version to 0, as in etcd.
 */
export function versionedRegisterModel(init: Json | undefined, name: string): Model<Versioned> {
  return {
    name,
    summary: 'each key is a register with a version that every write increments',
    operations: ['read', 'write', 'cas', 'delete', 'get', 'put'],
    usage: {
      exchanges:
        'read → {"value": 7, "version": 2}, null when absent; write value; cas [version, value]; delete; get and put as read and write',
      initial: '{"value": 7, "version": 1}; absent, with version 0, by default',
    },
    init: parseVersioned(init ?? null, 'the initial value'),
    step,
    stateKey: ({ value, version }) => `${version} ${toCanonicalJson(value)}`,
    partition: partitionByKey,
    readOnly: (operation) => isRead(operation) || operation.phase === 'fail',
    effect: ({ op, phase, input, output }) => `${phase} ${op} ${toCanonicalJson([input, output])}`,
    versioning: {
      ofState: ({ version }) => version,
      ofOperation: findVersions,
      isGuaranteed: true,
    },
    describeOperation,
    describeState,
  };
}

function step(state: Versioned, operation: ModelOperation): readonly Versioned[] {
  const { op, input, output, phase } = operation;
  if (isRead(operation)) {
    if (phase !== 'ok') return [state];
    const { value, version } = parseVersioned(output, `the result of ${op}`);
    return version === state.version && sameValue(value, state.value) ? [state] : [];
  }
  if (op === 'delete') return [absent];
  if (op !== 'cas') return write(state, input, operation);
  const [expected, value] = parseCondition(operation);
  const matches = expected === state.version;
  if (phase === 'fail') return matches ? [] : [state];
  if (matches) return write(state, value, operation);
  return phase === 'ok' ? [] : [state];
}

function write(state: Versioned, value: Json, operation: ModelOperation): readonly Versioned[] {
  const version = state.version + 1;
  return (findNewVersion(operation) ?? version) === version ? [{ value, version }] : [];
}

function findVersions(operation: ModelOperation): VersionHint | null {
  const { op, input, output, phase } = operation;
  if (op === 'delete') return null;
  if (isRead(operation) && phase === 'ok') {
    const read = parseVersioned(output, `the result of ${op}`);
    return { version: read.version, reads: [read] };
  }
  if (isRead(operation) || phase === 'fail') return {};
  if (op === 'cas') {
    const [expected, value] = parseCondition(operation);
    return { version: expected + 1, isUpdate: true, writes: [{ value }] };
  }
  const version = findNewVersion(operation) ?? undefined;
  return { version, isUpdate: true, writes: [{ value: input }] };
}

/** An update may return `{"version": n}`. Any other output is its input or an acknowledgement. */
function findNewVersion({ op, input, output }: ModelOperation): number | null {
  if (!isObject(output) || output.version === undefined || sameValue(input, output)) return null;
  return parseVersion(output.version, `the version that ${op} returned`);
}

function parseCondition(operation: ModelOperation): readonly [version: number, value: Json] {
  const [version, value] = parseCasInput(operation);
  return [parseVersion(version, 'the version in cas [version, value]'), value];
}

/** Clients report an absent key as null, or as version 0 with the zero value of their type. */
function parseVersioned(given: Json, what: string): Versioned {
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

function parseVersion(version: Json, what: string): number {
  if (typeof version === 'number' && Number.isSafeInteger(version)) return version;
  throw new Error(`expected ${what} to be an integer, got ${formatValue(version)}`);
}

function isRead({ op }: ModelOperation): boolean {
  return op === 'read' || op === 'get';
}

function describeState({ value, version }: Versioned): string {
  return `${formatValue(value)} at version ${version}`;
}

function describeOperation(operation: ModelOperation): string {
  const { op, input, output, phase } = operation;
  if (op === 'delete') return op;
  if (isRead(operation)) {
    if (phase !== 'ok') return `${op} → unknown`;
    return `${op} → ${describeState(parseVersioned(output, `the result of ${op}`))}`;
  }
  const version = findNewVersion(operation);
  const result = version === null ? '' : ` → version ${version}`;
  if (op !== 'cas') return `${op} ${formatValue(input)}${result}`;
  const [expected, value] = parseCondition(operation);
  const failed = phase === 'fail' ? ' (failed)' : '';
  return `cas ${formatValue(value)} at version ${expected}${result}${failed}`;
}
