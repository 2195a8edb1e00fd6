// Follows a written value through the files and messages of a recording.
//
// A value is found where it is text. If no file has it as text, as in a binary or compressed format,
// the bytes that a node wrote while the operation was in progress stand for it.
import type { Operation } from '../../core/history/history.ts';
import type { FileRange, TimedEvent } from '../../core/run/timeline.ts';
import { createValuePattern } from '../../core/run/timeline.ts';
import { countOccurrences } from '../evidence/accesses.ts';
import type { FollowedValue } from '../evidence/dependencies.ts';
import { type Scene, findSymptom, getEndNs } from '../scene.ts';
import { applyFileCall, getDamagedRange, overlapsRange } from './file-ranges.ts';
import { type DamageEvent, isDamage } from './incidents.ts';

export interface ValueTrail {
  /** The value as a story names it. */
  readonly name: string;
  /** Whether it was found as text in a file. */
  readonly isText: boolean;
  /** By node, the files that have held it. */
  readonly files: ReadonlyMap<string, ReadonlySet<string>>;
  /** By node, when it last wrote the value to a file. */
  readonly writtenNs: ReadonlyMap<string, number>;
  /** The calls that have written a copy. */
  readonly writes: readonly TimedEvent[];
  /** The other writes that have it directly after its key, as a binary format may. Such bytes can also be another number. */
  readonly possibleWrites: readonly TimedEvent[];
  /** The damage that has destroyed a copy. */
  readonly damage: readonly DamageEvent[];
  /** The part of that damage which has left its node without a copy. */
  readonly fatalDamage: readonly DamageEvent[];
  /** The damage ahead of a copy in its file, at which a program may stop reading. */
  readonly precedingDamage: readonly DamageEvent[];
  /** For each node that has dropped its last copy by itself, the call that did so. */
  readonly drops: readonly TimedEvent[];
  readonly receivers: ReadonlySet<string>;
  /** For each node that was sent the value in vain, the first message. */
  readonly undelivered: readonly TimedEvent[];
}

/** A value that a later result lacks, although it had been written. */
export interface Loss {
  readonly trail: ValueTrail;
  readonly write: Operation;
  /** The first operation that lacks it. */
  readonly symptom: Operation;
  /** The last operation before the symptom that returned it. */
  readonly lastRead: Operation | undefined;
  /** The last moment at which it is known to have existed. */
  readonly seenNs: number;
}

export function findLoss(scene: Scene, events: readonly TimedEvent[]): Loss | undefined {
  const { followed, neighbors, toNs } = scene;
  const symptom = findSymptom(scene);
  if (symptom === undefined) return undefined;
  const value = followed.find(
    (each) =>
      countOccurrences(symptom, each) === 0 && each.write.invoke.timeNs < symptom.invoke.timeNs,
  );
  if (value === undefined) return undefined;
  const lastRead = neighbors.findLast(
    (each) =>
      each.invoke.timeNs < symptom.invoke.timeNs && (countOccurrences(each, value) ?? 0) > 0,
  );
  const { write } = value;
  const seenNs = Math.max(write.invoke.timeNs, lastRead === undefined ? 0 : getEndNs(lastRead));
  return { trail: followValue(value, events, toNs), write, symptom, lastRead, seenNs };
}

function followValue(
  followed: FollowedValue,
  events: readonly TimedEvent[],
  untilNs: number,
): ValueTrail {
  const { key, value, write } = followed;
  const endNs = getEndNs(write);
  const later = events.filter(({ timeNs }) => timeNs >= write.invoke.timeNs && timeNs <= untilNs);
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  const valuePattern = createValuePattern(text);
  // An escaped byte, such as a length, precedes the key in a binary format.
  const joinedPattern = new RegExp(
    String.raw`(?:\\x[\da-f]{2}|\\[nrt]|×\d+ )${RegExp.escape(key + text)}(?!\w)`,
    'u',
  );
  const keyPattern = createValuePattern(key);
  const hasBoth = ({ output = '' }: TimedEvent): boolean =>
    valuePattern.test(output) && (key === '' || keyPattern.test(output));
  const isStoredWithKey = later.some(
    (event) => event.kind === 'write' && event.timeNs <= endNs && hasBoth(event),
  );
  // A small number alone could be anything. It counts only during the operation, if nothing better does.
  const hasValue = (event: TimedEvent): boolean =>
    event.timeNs > endNs || (isStoredWithKey && event.kind === 'write')
      ? hasBoth(event)
      : valuePattern.test(event.output ?? '');
  const isText = later.some((event) => event.kind === 'write' && hasValue(event));
  const isCopy = (event: TimedEvent): boolean => (isText ? hasValue(event) : event.timeNs <= endNs);
  const ofNodes = [...Map.groupBy(later, ({ node }) => node)].map(
    ([node, own]) => [node, followCopies(own, isCopy, isText ? valuePattern : undefined)] as const,
  );
  const receivers = new Set(
    later.filter((event) => event.kind === 'receive' && hasValue(event)).map(({ node }) => node),
  );
  const { copies = [], others = [] } = Object.groupBy(
    later.filter(({ kind }) => kind === 'write'),
    (event) => (isCopy(event) ? 'copies' : 'others'),
  );
  const sent = later.filter((event) => ['send', 'lost'].includes(event.kind) && hasValue(event));
  return {
    name: JSON.stringify(value),
    isText,
    files: new Map(ofNodes.flatMap(([node, { paths }]) => (paths.size > 0 ? [[node, paths]] : []))),
    writtenNs: new Map(
      ofNodes.flatMap(([node, { writtenNs }]) =>
        writtenNs === undefined ? [] : [[node, writtenNs]],
      ),
    ),
    writes: copies,
    possibleWrites: others.filter(({ output = '' }) => key !== '' && joinedPattern.test(output)),
    damage: ofNodes.flatMap(([, { damage }]) => damage),
    // The bytes that stand for a value include those of other files, which may well survive.
    fatalDamage: ofNodes.flatMap(([, { damage, isLeft }]) => (isText && isLeft ? [] : damage)),
    precedingDamage: ofNodes.flatMap(([, { preceding }]) => preceding),
    drops: isText ? ofNodes.flatMap(([, { drop }]) => drop ?? []) : [],
    receivers,
    undelivered: [...Map.groupBy(sent, ({ peer = '' }) => peer)].flatMap(([node, messages]) =>
      receivers.has(node) ? [] : messages.slice(0, 1),
    ),
  };
}

interface Copies {
  readonly paths: Set<string>;
  /** The damage since the last copy was written. The value has survived any earlier damage. */
  damage: DamageEvent[];
  preceding: DamageEvent[];
  drop: TimedEvent | undefined;
  writtenNs: number | undefined;
  /** Whether a copy is left at the end. */
  isLeft: boolean;
}

/** Tracks the bytes that hold the value on one node. `pattern` is absent unless the value is text. */
function followCopies(
  events: readonly TimedEvent[],
  isCopy: (write: TimedEvent) => boolean,
  pattern: RegExp | undefined,
): Copies {
  const found: Copies = {
    paths: new Set(),
    damage: [],
    preceding: [],
    drop: undefined,
    writtenNs: undefined,
    isLeft: false,
  };
  let copies: FileRange[] = [];
  for (const event of events) {
    const { kind, output, timeNs } = event;
    if (isDamage(event)) {
      const damaged = getDamagedRange(event.damage);
      // A write can have several values, of which a power loss takes only the last.
      const isKnown = pattern !== undefined && output !== undefined && !output.endsWith('…');
      const isSpared = isKnown && !pattern.test(output);
      const kept = copies.filter((copy) => isSpared || !overlapsRange(copy, damaged));
      if (kept.length < copies.length) found.damage.push(event);
      else if (copies.some(({ path, to }) => path === damaged.path && damaged.from < to))
        found.preceding.push(event);
      copies = kept;
      continue;
    }
    const kept = applyFileCall(copies, event);
    const written = kind === 'write' && isCopy(event) ? event.access : undefined;
    if (written !== undefined)
      Object.assign(found, { damage: [], preceding: [], drop: undefined, writtenNs: timeNs });
    else if (kept.length === 0 && copies.length > 0) found.drop = event;
    copies = written === undefined ? kept : [...kept, written];
    for (const { path } of copies) found.paths.add(path);
  }
  return { ...found, isLeft: copies.length > 0 };
}
