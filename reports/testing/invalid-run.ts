import type { Json, JsonObject } from '../../core/json.ts';
import type { Run } from '../../core/run/run.ts';
import { type SampleOptions, sampleRun } from './sample-run.ts';
import { restoreEvidence } from '../../commands/shared/readers/derive-evidence.ts';

/** Builds a run with a stale read and the evidence that a checker would produce. */
export function invalidRun(options: SampleOptions = {}): Run {
  const run = sampleRun(options);
  const summary =
    'key 3: process 12 read 2 after the write of 5 had returned, and no order of the operations allows it';
  return {
    ...run,
    results: {
      ...run.results,
      valid: 'invalid',
      reason: `the register is not linearizable at 1 of 5 keys: ${summary}`,
      exitCode: 1,
      verdict: restoreEvidence({
        checker: 'register',
        valid: 'invalid',
        summary,
        parts: [
          {
            checker: 'linearizable',
            valid: 'invalid',
            summary,
            details: {
              failures: [staleRead],
              partitions: 5,
              operations: 973,
              steps: 4821,
              unknownKeys: [],
            },
          },
          {
            checker: 'availability',
            valid: 'valid',
            summary: 'every node answered again after healing',
          },
        ],
      }),
    },
  };
}

/** The times are in milliseconds after the fourth second. An operation without an end is indeterminate. */
type Sketch = readonly [
  process: number,
  node: string,
  label: string,
  input: Json,
  output: Json,
  callMs: number,
  endMs: number | null,
];

const sketches: readonly Sketch[] = [
  [0, 'n1', 'write 2', 2, null, 0, 4],
  [1, 'n2', 'read → 2', null, 2, 1, 5.5],
  [14, 'n3', 'write 7', 7, null, 3, null],
  [0, 'n1', 'write 5', 5, null, 7, 902],
  [1, 'n2', 'cas 2 → 5', [2, 5], null, 8, 11],
  [4, 'n4', 'read → 5', null, 5, 300, 910],
  [1, 'n2', 'read → 5', null, 5, 904, 908],
  [12, 'n3', 'read → 2', null, 2, 920, 921.4],
  [4, 'n4', 'cas 5 → 9', [5, 9], null, 919, 1030],
];

function toOperation([process, node, label, input, output, callMs, endMs]: Sketch): JsonObject {
  const [op] = label.split(' ');
  const phase = endMs === null ? 'info' : 'ok';
  const callNs = 4e9 + callMs * 1e6;
  const returnNs = endMs === null ? null : 4e9 + endMs * 1e6;
  return { process, node, op, key: 3, input, output, label, phase, callNs, returnNs };
}

/** The prefix orders `write 2`, `write 5` and two reads. A later read of 2 cannot be linearized. */
export const staleRead: JsonObject = {
  key: '3',
  model: 'cas-register',
  summary: 'process 12 read 2 after the write of 5 had returned',
  window: { fromNs: 4e9, toNs: 5.1e9 },
  operations: sketches.map(toOperation),
  linearization: [
    { operation: 0, state: '2' },
    { operation: 1, state: '2' },
    { operation: 4, state: '5' },
    { operation: 3, state: '5' },
    { operation: 6, state: '5' },
    { operation: 5, state: '5' },
  ],
  stuck: [7],
  omitted: 3,
};
