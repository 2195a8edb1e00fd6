import { onOrOff, integerSetting } from '../../../core/options/setting-kinds.ts';
import type { SettingSpec, ValuesOf } from '../../../core/options/settings.ts';
import { dhtSettings } from '../dht/settings.ts';

const successors: SettingSpec<'successors', number | 'auto'> = {
  name: 'successors',
  summary:
    'Length of the successor list. auto: 2 log2(N), at most N/2 and at least the number of copies.',
  form: 'auto|N',
  expected: 'auto, or a number of nodes from 1 to 99',
  default: 'auto',
  swarm: [],
  parse: (text) => (text === 'auto' ? text : /^[1-9]\d?$/.test(text) ? Number(text) : undefined),
};

/** User-configurable settings of Chord. */
export const chordSettings = [
  ...dhtSettings,
  successors,
  integerSetting('stabilizeMs', {
    summary: 'Milliseconds between stabilization rounds while the ring is stable.',
    default: 500,
    least: 10,
    swarm: [100, 500],
  }),
  onOrOff('reunite', {
    summary:
      'Whether nodes detect and merge the separate rings that partitions and mass failures can leave.',
    default: 'on',
  }),
] as const;

/**
 * Returns the length of the successor list. Half of the nodes may fail at once, and the survivors
 * must outnumber the list by one (Zave 2015).
 */
export function successorListLength(
  { successors: given, copies }: ValuesOf<typeof chordSettings>,
  nodes: number,
): number {
  if (given !== 'auto') return given;
  return Math.max(copies, Math.min(Math.ceil(2 * Math.log2(nodes)), Math.floor(nodes / 2)));
}
