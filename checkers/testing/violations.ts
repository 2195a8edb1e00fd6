import type { OpEvent } from '../../core/history/event.ts';

export interface Violation {
  /** The arguments of `dtest check`, besides the file and the checker. */
  readonly flags?: readonly string[];
  readonly lines: readonly string[];
}

/** By the section of a checker, a short history that fails it. The manual shows them. */
export const violations: Readonly<Record<string, Violation>> = {
  linearizable: {
    flags: ['--model', 'register'],
    lines: [
      '{"process":0,"type":"invoke","f":"write","value":1}',
      '{"process":1,"type":"invoke","f":"write","value":2}',
      '{"process":0,"type":"ok","f":"write","value":1}',
      '{"process":2,"type":"invoke","f":"read","value":null}',
      '{"process":2,"type":"ok","f":"read","value":2}',
      '{"process":2,"type":"invoke","f":"read","value":null}',
      '{"process":1,"type":"ok","f":"write","value":2}',
      '{"process":2,"type":"ok","f":"read","value":1}',
    ],
  },
  sequential: {
    flags: ['--model', 'register'],
    lines: [
      '{"process":0,"type":"invoke","f":"write","key":"x","value":1}',
      '{"process":0,"type":"ok","f":"write","key":"x","value":1}',
      '{"process":1,"type":"invoke","f":"write","key":"y","value":2}',
      '{"process":1,"type":"ok","f":"write","key":"y","value":2}',
      '{"process":0,"type":"invoke","f":"read","key":"y","value":null}',
      '{"process":0,"type":"ok","f":"read","key":"y","value":null}',
      '{"process":1,"type":"invoke","f":"read","key":"x","value":null}',
      '{"process":1,"type":"ok","f":"read","key":"x","value":null}',
    ],
  },
  sessions: {
    lines: [
      '{"process":0,"type":"invoke","f":"write","value":1}',
      '{"process":0,"type":"ok","f":"write","value":1}',
      '{"process":0,"type":"invoke","f":"write","value":2}',
      '{"process":0,"type":"ok","f":"write","value":2}',
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":1}',
    ],
  },
  convergence: {
    lines: [
      '{"process":0,"type":"invoke","f":"write","value":4}',
      '{"process":0,"type":"ok","f":"write","value":4}',
      '{"process":1,"type":"invoke","f":"read","value":null}',
      '{"process":1,"type":"ok","f":"read","value":4}',
      '{"process":2,"type":"invoke","f":"read","value":null}',
      '{"process":2,"type":"ok","f":"read","value":3}',
    ],
  },
  'convergent-register': {
    lines: [
      '{"process":0,"type":"invoke","f":"write","value":1}',
      '{"process":0,"type":"ok","f":"write","value":1}',
      '{"process":0,"type":"invoke","f":"write","value":2}',
      '{"process":0,"type":"ok","f":"write","value":2}',
      '{"process":1,"type":"invoke","f":"read","value":null}',
      '{"process":1,"type":"ok","f":"read","value":1}',
      '{"process":1,"type":"invoke","f":"read","value":null}',
      '{"process":1,"type":"ok","f":"read","value":1,"final":true}',
    ],
  },
  'convergent-counter': {
    lines: [
      '{"process":0,"type":"invoke","f":"add","value":2}',
      '{"process":0,"type":"ok","f":"add","value":2}',
      '{"process":1,"type":"invoke","f":"add","value":3}',
      '{"process":1,"type":"ok","f":"add","value":3}',
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":5,"final":true}',
      '{"process":1,"type":"invoke","f":"read","value":null}',
      '{"process":1,"type":"ok","f":"read","value":3,"final":true}',
    ],
  },
  'leader-election': {
    lines: [
      '{"process":0,"node":"a","type":"invoke","f":"leader","value":null}',
      '{"process":0,"node":"a","type":"ok","f":"leader","value":[{"term":4}]}',
      '{"process":1,"node":"b","type":"invoke","f":"leader","value":null}',
      '{"process":1,"node":"b","type":"ok","f":"leader","value":[{"term":4}]}',
    ],
  },
  bank: {
    lines: [
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":{"a":10,"b":0}}',
      '{"process":1,"type":"invoke","f":"transfer","value":{"from":"a","to":"b","amount":3}}',
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":{"a":7,"b":0}}',
      '{"process":1,"type":"ok","f":"transfer","value":{"from":"a","to":"b","amount":3}}',
    ],
  },
  'set-full': {
    lines: [
      '{"process":0,"type":"invoke","f":"add","value":1}',
      '{"process":0,"type":"ok","f":"add","value":1}',
      '{"process":0,"type":"invoke","f":"add","value":2}',
      '{"process":0,"type":"ok","f":"add","value":2}',
      '{"process":1,"type":"invoke","f":"read","value":null}',
      '{"process":1,"type":"ok","f":"read","value":[1,2]}',
      '{"process":1,"type":"invoke","f":"read","value":null}',
      '{"process":1,"type":"ok","f":"read","value":[1]}',
    ],
  },
  'total-queue': {
    lines: [
      '{"process":0,"type":"invoke","f":"enqueue","value":1}',
      '{"process":0,"type":"ok","f":"enqueue","value":1}',
      '{"process":0,"type":"invoke","f":"enqueue","value":2}',
      '{"process":0,"type":"ok","f":"enqueue","value":2}',
      '{"process":1,"type":"invoke","f":"dequeue","value":null}',
      '{"process":1,"type":"ok","f":"dequeue","value":2}',
      '{"process":1,"type":"invoke","f":"dequeue","value":null}',
      '{"process":1,"type":"ok","f":"dequeue","value":null}',
    ],
  },
  'unordered-queue': {
    lines: [
      '{"process":0,"type":"invoke","f":"enqueue","value":1}',
      '{"process":0,"type":"ok","f":"enqueue","value":1}',
      '{"process":1,"type":"invoke","f":"dequeue","value":null}',
      '{"process":1,"type":"ok","f":"dequeue","value":1}',
      '{"process":2,"type":"invoke","f":"dequeue","value":null}',
      '{"process":2,"type":"ok","f":"dequeue","value":1}',
    ],
  },
  'counter-bounds': {
    lines: [
      '{"process":0,"type":"invoke","f":"add","value":4}',
      '{"process":0,"type":"ok","f":"add","value":4}',
      '{"process":1,"type":"invoke","f":"add","value":2}',
      '{"process":1,"type":"info","f":"add","value":2}',
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":7}',
    ],
  },
  monotonic: {
    lines: [
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":7}',
      '{"process":1,"type":"invoke","f":"read","value":null}',
      '{"process":1,"type":"ok","f":"read","value":5}',
    ],
  },
  watch: {
    lines: [
      '{"process":0,"type":"invoke","f":"change","value":"a"}',
      '{"process":0,"type":"ok","f":"change","value":"a"}',
      '{"process":0,"type":"invoke","f":"change","value":"b"}',
      '{"process":0,"type":"ok","f":"change","value":"b"}',
      '{"process":1,"type":"invoke","f":"watch","value":0}',
      '{"process":1,"type":"ok","f":"watch","value":[[8,"b"]]}',
    ],
  },
  scans: {
    lines: [
      '{"process":0,"type":"invoke","f":"put-entry","value":["a",1]}',
      '{"process":0,"type":"ok","f":"put-entry","value":["a",1]}',
      '{"process":1,"type":"invoke","f":"scan","value":{"first":"a","last":"c"}}',
      '{"process":1,"type":"ok","f":"scan","value":[]}',
    ],
  },
  'unique-ids': {
    lines: [
      '{"process":0,"type":"invoke","f":"generate","value":null}',
      '{"process":0,"type":"ok","f":"generate","value":7}',
      '{"process":1,"type":"invoke","f":"generate","value":null}',
      '{"process":1,"type":"ok","f":"generate","value":8}',
      '{"process":1,"type":"invoke","f":"generate","value":null}',
      '{"process":1,"type":"ok","f":"generate","value":7}',
    ],
  },
  echo: {
    lines: [
      '{"process":0,"type":"invoke","f":"echo","value":"one"}',
      '{"process":0,"type":"ok","f":"echo","value":"one"}',
      '{"process":1,"type":"invoke","f":"echo","value":"two"}',
      '{"process":1,"type":"ok","f":"echo","value":"one"}',
    ],
  },
  kafka: {
    lines: [
      '{"process":0,"type":"invoke","f":"send","value":[["send","k",7]]}',
      '{"process":0,"type":"ok","f":"send","value":[["send","k",[0,7]]]}',
      '{"process":0,"type":"invoke","f":"send","value":[["send","k",8]]}',
      '{"process":0,"type":"ok","f":"send","value":[["send","k",[1,8]]]}',
      '{"process":1,"type":"invoke","f":"poll","value":[["poll"]]}',
      '{"process":1,"type":"ok","f":"poll","value":[["poll",{"k":[[1,8]]}]]}',
    ],
  },
  lock: {
    lines: [
      '{"process":0,"type":"invoke","f":"acquire","value":null}',
      '{"process":0,"type":"ok","f":"acquire","value":1}',
      '{"process":1,"type":"invoke","f":"acquire","value":null}',
      '{"process":1,"type":"ok","f":"acquire","value":2}',
      '{"process":1,"type":"invoke","f":"write","value":[2]}',
      '{"process":1,"type":"ok","f":"write","value":[2]}',
      '{"process":0,"type":"invoke","f":"write","value":[1]}',
      '{"process":0,"type":"ok","f":"write","value":[1]}',
      '{"process":0,"type":"invoke","f":"release","value":null}',
      '{"process":0,"type":"ok","f":"release","value":null}',
      '{"process":1,"type":"invoke","f":"release","value":null}',
      '{"process":1,"type":"ok","f":"release","value":null}',
    ],
  },
  'log-patterns': {
    lines: [
      '{"process":0,"type":"invoke","f":"write","value":1}',
      '{"process":0,"type":"ok","f":"write","value":1}',
    ],
  },
  stats: {
    lines: [
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":1}',
      '{"process":0,"type":"invoke","f":"write","value":2}',
      '{"process":0,"type":"info","f":"write","value":2}',
    ],
  },
  'list-append': {
    lines: [
      '{"process":0,"type":"invoke","f":"txn","value":[["r","x",null],["r","y",null]]}',
      '{"process":1,"type":"invoke","f":"txn","value":[["append","x",1],["append","y",1]]}',
      '{"process":1,"type":"ok","f":"txn","value":[["append","x",1],["append","y",1]]}',
      '{"process":0,"type":"ok","f":"txn","value":[["r","x",[]],["r","y",[1]]]}',
    ],
  },
  'rw-register': {
    lines: [
      '{"process":0,"type":"invoke","f":"txn","value":[["w","x",1]]}',
      '{"process":0,"type":"ok","f":"txn","value":[["w","x",1]]}',
      '{"process":1,"type":"invoke","f":"txn","value":[["w","x",2]]}',
      '{"process":1,"type":"ok","f":"txn","value":[["w","x",2]]}',
      '{"process":2,"type":"invoke","f":"txn","value":[["r","x",null]]}',
      '{"process":2,"type":"ok","f":"txn","value":[["r","x",1]]}',
    ],
  },
  isolation: {
    lines: [
      '{"process":0,"type":"invoke","f":"txn","value":[["w","x",1]]}',
      '{"process":0,"type":"ok","f":"txn","value":[["w","x",1]]}',
      '{"process":1,"type":"invoke","f":"txn","value":[["r","x",null],["w","y",1]]}',
      '{"process":1,"type":"ok","f":"txn","value":[["r","x",1],["w","y",1]]}',
      '{"process":2,"type":"invoke","f":"txn","value":[["r","y",null],["r","x",null]]}',
      '{"process":2,"type":"ok","f":"txn","value":[["r","y",1],["r","x",null]]}',
    ],
  },
  'long-fork': {
    lines: [
      '{"process":0,"type":"invoke","f":"read","value":[["r","x",null],["r","y",null]]}',
      '{"process":0,"type":"ok","f":"read","value":[["r","x",1],["r","y",null]]}',
      '{"process":1,"type":"invoke","f":"read","value":[["r","x",null],["r","y",null]]}',
      '{"process":1,"type":"ok","f":"read","value":[["r","x",null],["r","y",1]]}',
    ],
  },
  placement: {
    lines: [
      '{"process":0,"type":"invoke","f":"locate","key":7,"value":null}',
      '{"process":0,"type":"ok","f":"locate","key":7,"value":{"owner":"a","members":["a","b"]}}',
      '{"process":1,"type":"invoke","f":"locate","key":7,"value":null}',
      '{"process":1,"type":"ok","f":"locate","key":7,"value":{"owner":"b","members":["b","a"]}}',
    ],
  },
  dht: {
    lines: [
      '{"process":0,"type":"invoke","f":"put","key":7,"value":1}',
      '{"process":0,"type":"ok","f":"put","key":7,"value":1}',
      '{"process":1,"type":"invoke","f":"get","key":7,"value":"at rest"}',
      '{"process":1,"type":"ok","f":"get","key":7,"value":null}',
    ],
  },
};

/** Returns the events of a section's history. An event's time is its index. */
export function readViolation(section: string): OpEvent[] {
  return (violations[section]?.lines ?? []).map((line, index) => {
    const { type, f, ...rest } = JSON.parse(line) as Record<string, unknown>;
    return { index, timeNs: index, value: null, phase: type, op: f, ...rest } as unknown as OpEvent;
  });
}
