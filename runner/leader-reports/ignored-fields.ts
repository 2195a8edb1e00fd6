import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { RunWarning } from '../../core/run/run.ts';

/** A misspelled field turns its check off. That is no error, because `leader` may return a whole response. */
export function warnOfIgnoredFields(samples: readonly StatusSample[]): RunWarning[] {
  const statuses = samples.flatMap((sample) => Object.values(sample.statuses));
  const fields = statuses.find((status) => status?.ignoredFields)?.ignoredFields;
  if (fields === undefined) return [];
  const summary = `expected \`leader\` to return only leader, term, shard, appliedIndex and stateHash, so these fields were ignored: ${fields.join(', ')}; rename or remove them`;
  return [{ summary, log: [] }];
}
