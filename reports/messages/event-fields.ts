// Turns the typed fields of an event into its text in `timeline.log`, and back. The story of a saved
// run has only that file, and no other code may read meaning from such a text.
import type { EventFields, FileChange, TimelineEvent } from '../../core/run/timeline.ts';
import { type FailedCall, describeFailedCall } from '../../core/simulation/failed-call.ts';
import {
  type FileDamage,
  damageCauses,
  damageForms,
  describeDamage,
  posixClause,
} from '../../core/simulation/file-damage.ts';

const mappingClause = ', through a mapping';
const directClause = ', with O_DIRECT';
const failedCallPrefix = 'injected error: ';
const ambushPrefix = 'an ambush strikes at the ';

/** Returns undefined if the event has no field that determines its whole text. */
export function formatEventFields(fields: EventFields): string | undefined {
  const { access, change, sync, damage, failedCall, ambushedCall } = fields;
  if (access !== undefined) {
    const { path, from, to, isMapped, isDirect } = access;
    const length = `${to - from} ${to - from === 1 ? 'byte' : 'bytes'}`;
    return `${path}, ${length} at ${from}${isMapped === true ? mappingClause : ''}${isDirect === true ? directClause : ''}`;
  }
  if (change !== undefined) return formatChange(change);
  if (sync !== undefined) return `${sync.isComplete ? 'synced' : 'began to sync'} ${sync.path}`;
  if (damage !== undefined) return formatDamage(damage);
  if (failedCall !== undefined) return `${failedCallPrefix}${describeFailedCall(failedCall)}`;
  return ambushedCall === undefined ? undefined : `${ambushPrefix}${ambushedCall}`;
}

/** Returns no field for a text that it does not know. */
export function parseEventFields(kind: TimelineEvent['kind'], text: string): EventFields {
  switch (kind) {
    case 'read':
    case 'write':
      return parseAccess(text);
    case 'file':
      return parseChange(text);
    case 'sync':
      return parseSync(text);
    case 'damage':
      return { damage: parseDamage(text) };
    case 'machine':
      return text.startsWith(ambushPrefix)
        ? { ambushedCall: text.slice(ambushPrefix.length) }
        : parseFailedCall(text);
    case 'send':
    case 'lost':
    case 'held':
    case 'part':
    case 'receive':
      return parsePeer(text);
    default:
      return {};
  }
}

function parseAccess(text: string): EventFields {
  const [, path, length, offset] = /^(.*), (\d+) bytes? at (\d+)/u.exec(text) ?? [];
  if (path === undefined) return {};
  const range = { path, from: Number(offset), to: Number(offset) + Number(length) };
  if (text.endsWith(directClause)) return { access: { ...range, isDirect: true } };
  return { access: text.endsWith(mappingClause) ? { ...range, isMapped: true } : range };
}

function formatChange(change: FileChange): string {
  switch (change.verb) {
    case 'created':
    case 'removed':
      return `${change.verb} ${change.path}`;
    case 'renamed':
      return `renamed ${change.oldPath} to ${change.path}`;
    case 'resized':
      return `resized ${change.path} from ${change.oldSize} to ${change.size} bytes`;
    case 'opened':
      return [`opened ${change.path} for writing`, ...change.flags].join(', ');
  }
}

function parseChange(text: string): EventFields {
  const [, resized, oldSize, size] = /^resized (.*) from (\d+) to (\d+) bytes$/u.exec(text) ?? [];
  if (resized !== undefined) {
    const sizes = { oldSize: Number(oldSize), size: Number(size) };
    return { change: { verb: 'resized', path: resized, ...sizes } };
  }
  const [, opened, flags = ''] = /^opened (.*) for writing((?:, \w+)*)$/u.exec(text) ?? [];
  if (opened !== undefined)
    return { change: { verb: 'opened', path: opened, flags: flags.split(', ').slice(1) } };
  const [, oldPath = '', renamed] = /^renamed (.*) to (\/.*)$/u.exec(text) ?? [];
  if (renamed !== undefined) return { change: { verb: 'renamed', path: renamed, oldPath } };
  const [, verb, path = ''] = /^(\w+) (.*)$/u.exec(text) ?? [];
  return verb === 'created' || verb === 'removed' ? { change: { verb, path } } : {};
}

function parseSync(text: string): EventFields {
  const [, verb, path] = /^(synced|began to sync) (.*)$/u.exec(text) ?? [];
  return path === undefined ? {} : { sync: { path, isComplete: verb === 'synced' } };
}

function formatDamage(damage: FileDamage): string {
  const { cause, form, range, path } = damage;
  const kind = form === undefined ? cause : `${cause}: ${form}`;
  return `${describeDamage(damage)} (${kind}, bytes ${range.join(' to ')} of ${path})`;
}

const damageSuffix = / \(([a-z ]+)(?:: ([a-z-]+))?, bytes (\d+) to (\d+) of (.*)\)$/u;

/** The text may lack the form, or have only the description, which begins with the path. */
function parseDamage(text: string): FileDamage {
  const [, cause, formName, from = 0, to = Infinity, path = text.split(' ', 1).join()] =
    damageSuffix.exec(text) ?? [];
  const form = damageForms.find((each) => each === formName);
  return {
    cause: damageCauses.find((each) => each === cause) ?? 'power loss',
    ...(form !== undefined && { form }),
    path,
    range: [Number(from), Number(to)],
    needsPosix: text.includes(posixClause),
    description: text.replace(damageSuffix, '').replace(posixClause, ''),
  };
}

const failedCallPattern = new RegExp(
  `^${failedCallPrefix}(.+?) (/.*) (?:failed with (EIO|ENOSPC)|was cut short by a full disk)$`,
  'u',
);

function parseFailedCall(text: string): EventFields {
  const [, verb = '', path, error = 'short'] = failedCallPattern.exec(text) ?? [];
  if (path === undefined) return {};
  return { failedCall: { verb, path, error: error as FailedCall['error'] } };
}

function parsePeer(text: string): EventFields {
  const [, peer] = /^(?:to|from) ([^ ,]+)/u.exec(text) ?? [];
  return peer === undefined ? {} : { peer };
}
