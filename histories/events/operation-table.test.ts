import { expect, it } from 'vitest';
import type { DecodedOutcome } from '../mapping/outcome.ts';
import { OperationTable } from './operation-table.ts';

it('returns the operations that were added, across several blocks', () => {
  const operations = Array.from({ length: 9_000 }, (_, index) => ({
    process: [1, 'a', undefined, [2]][index % 4],
    op: index % 3 === 0 ? 'read' : 'write',
    phase: index % 5 === 0 ? ('fail' as const) : ('ok' as const),
    error: index % 7 === 0 ? `error ${index}` : undefined,
    node: `n${index % 11}`,
    key: [index % 13, undefined, 'k', -1, -3][index % 5],
    input:
      [[index], null, 0, -0, 1.5, 2 ** 31 - 1, 2 ** 31, 2 ** 32, -2, false][index % 10] ?? null,
    output: `${index}`,
    startNs: index + 0.5,
    endNs: index % 17 === 0 ? Infinity : index + 2 ** 40,
    line: index + 1,
  }));
  const table = new OperationTable();
  for (const operation of operations) {
    const { op, phase, error, line, node } = operation;
    const outcome = { phase, error } as DecodedOutcome;
    table.add({ ...operation, standardOp: op, outcome }, operation, line, node);
  }
  const taken = operations.map((_, index) => {
    const [process, line] = [table.getProcess(index), table.getLine(index)];
    const [startNs, endNs] = [table.startsNs[index], table.endsNs[index]];
    const { op, key, node, value: input } = table.takeEvent(index, true, 0, 0);
    const pending = { ...operations[index], value: operations[index]?.output };
    const { phase, error, value } =
      endNs === Infinity ? pending : table.takeEvent(index, false, 0, 0);
    return { process, op, phase, error, node, key, input, output: value, startNs, endNs, line };
  });
  expect(taken).toEqual(operations);
});
