import { oneOf, integerSetting } from '../../core/options/setting-kinds.ts';
import { topologySetting } from './topology.ts';

/** The textbook consistency models among those that the checkers support. */
const levels = [
  'read-uncommitted',
  'read-committed',
  'read-atomic',
  'causal',
  'repeatable-read',
  'snapshot-isolation',
  'serializable',
  'strict-serializable',
] as const;

export const maelstromSettings = [
  integerSetting('latency', {
    summary: 'The latency of messages between nodes and to services, in milliseconds.',
    default: 0,
    least: 0,
    most: 60_000,
  }),
  topologySetting,
  oneOf('consistency', {
    summary: 'The consistency model against which transactions are checked.',
    values: levels,
    default: 'strict-serializable',
  }),
] as const;
