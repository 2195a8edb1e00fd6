import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import type { OpGenerator } from '../../core/workload/generator.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { Workload, WorkloadOptions } from '../../core/workload/workload.ts';
import { kafkaChecker } from './kafka-checker.ts';
import { type Offsets, getNextOffsets, listPolledMessages } from './kafka-values.ts';

interface State {
  readonly keys: readonly string[];
  readonly readRatio: number;
  readonly workers: number;
  readonly nextMessage: number;
  /** The offsets from which each worker polls next. */
  readonly places: readonly Offsets[];
}

/**
 * Kafka-style logs: clients append messages, poll from their current offsets, and commit those
 * offsets.
 */
export const kafka: Workload = {
  name: 'kafka',
  summary:
    'logs of messages with offsets, checked for messages that are lost, changed or out of order',
  details: [
    'The logs must be empty at the start. `send` gets the log as `key` and the message as `value`, and returns its offset. `poll` gets the first wanted offset of each log, as in `{"0": 7}`, and returns offsets and messages by log, as in `{"0": [[7, 41], [8, 45]]}`.',
    '`commit_offsets` gets the last processed offset of each log. `list_committed_offsets` gets an array of logs, and returns the committed offset of each log that has one.',
  ],
  operations: ['send', 'poll', 'commit_offsets', 'list_committed_offsets'],
  dialect: 'any',
  defaultFaults: ['partition', 'pause'],
  generator: (options) => requests(firstState(options)),
  finalGenerator: (options) => readings(firstState(options), allOf(options.concurrency)),
  checker: () => kafkaChecker,
};

function firstState({ keys, readRatio, concurrency }: WorkloadOptions): State {
  // Maelstrom's keys are decimal strings, and programs parse them to choose a partition's owner.
  const names = Array.from({ length: keys }, (_, at) => String(at));
  const start = Object.fromEntries(names.map((key) => [key, 0]));
  const places = allOf(concurrency).map(() => start);
  return { keys: names, readRatio, workers: concurrency, nextMessage: 1, places };
}

function allOf(workers: number): readonly number[] {
  return Array.from({ length: workers }, (_, worker) => worker);
}

function requests(state: State): OpGenerator {
  return {
    next({ free: [worker = 0], rng }) {
      const then = requests({ ...state, nextMessage: state.nextMessage + 1 });
      return { kind: 'op', draw: { worker, op: request(state, worker, rng) }, then };
    },
    update: (event) => requests(advanced(state, event)),
  };
}

function request(state: State, worker: number, rng: Rng) {
  const { keys, readRatio, places, nextMessage } = state;
  if (rng.float() >= readRatio) return { op: 'send', key: rng.pick(keys), value: nextMessage };
  const place = places[worker] ?? {};
  const draw = rng.float();
  if (draw < 0.8) return { op: 'poll', value: place };
  if (draw >= 0.9) return { op: 'list_committed_offsets', value: keys };
  const done = Object.entries(place).filter(([, offset]) => offset > 0);
  const value = Object.fromEntries(done.map(([key, offset]) => [key, offset - 1]));
  return { op: 'commit_offsets', value };
}

/**
 * Advances a worker's offsets after a poll, or resets them to the committed offsets that it listed.
 */
function advanced(state: State, event: HistoryEvent): State {
  if (isFaultEvent(event) || event.phase !== 'ok') return state;
  const worker = event.process % state.workers;
  const before = state.places[worker] ?? {};
  if (event.op === 'poll') {
    return {
      ...state,
      places: state.places.with(worker, { ...before, ...getNextOffsets(event.value) }),
    };
  }
  if (event.op !== 'list_committed_offsets') return state;
  const committed = (event.value ?? {}) as JsonObject;
  const place = state.keys.map((key): [string, number] => {
    const offset = committed[key];
    return [key, typeof offset === 'number' ? offset : 0];
  });
  return { ...state, places: state.places.with(worker, Object.fromEntries(place)) };
}

/** Makes each worker poll from the beginning until no more messages arrive. */
function readings(
  state: State,
  left: readonly number[],
  busy: readonly number[] = [],
): OpGenerator {
  const self: OpGenerator = {
    next({ free }) {
      if (left.length === 0) return { kind: 'done' };
      const worker = free.find((each) => left.includes(each) && !busy.includes(each));
      if (worker === undefined) return { kind: 'pending', then: self };
      const op = { op: 'poll', value: state.places[worker] ?? {} };
      return { kind: 'op', draw: { worker, op }, then: readings(state, left, [...busy, worker]) };
    },
    update(event) {
      if (isFaultEvent(event) || event.phase === 'invoke') return self;
      const worker = event.process % state.workers;
      const isAtEnd = event.phase === 'ok' && !hasMessages(event.value);
      const others = (workers: readonly number[]) => workers.filter((each) => each !== worker);
      return readings(advanced(state, event), isAtEnd ? others(left) : left, others(busy));
    },
  };
  return self;
}

function hasMessages(value: Json): boolean {
  return listPolledMessages(value).some(([, pairs]) => pairs.length > 0);
}
