import type { FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { type DamageData, damageFiles, repairFiles, startOnDamage } from './damage-files.ts';
import { chooseAmount } from './intensity.ts';
import { hasSimulatedDisks, requireDiskControl } from './simulated-machines.ts';
import { isReal } from './tally.ts';
import { type FaultParameters, type View, chooseOne, formatNodes } from './targets.ts';

/**
 * Flips bits on the disk of a stopped node, so that it reads different data than it synced. A
 * correct node may refuse to start and stay down permanently, so this fault always targets the same
 * minority: the last nodes by name.
 */
export const corrupt: Nemesis<DamageData> = {
  name: 'corrupt',
  summary: 'kills nodes, flips a few bits on their disks or truncates a file, and restarts them',
  variants: ['one', 'minority', 'truncate'],
  evidence: { endangers: 'stored', restartsWith: 'damaged' },
  selection: { takesFile: true },
  requires: {
    needsPeers: true,
    mechanisms: ['damage-data'],
    variantMechanisms: { truncate: 'edit-files' },
    changes: 'files',
  },
  effects: {
    mayCrashNodes: true,
    violatesAssumption: 'disks give back other bits than were synced',
  },
  unsupportedReason: (cluster) =>
    !isReal(cluster) && !hasSimulatedDisks(cluster)
      ? `the ${cluster.world} world cannot corrupt disks`
      : null,
  choose(variant, context) {
    const targets = context.named === undefined ? chooseLast(variant, context) : chooseOne(context);
    if (targets === null) return null;
    const { isReal: hasFiles, file, rng } = context;
    const isCut = variant === 'truncate';
    const amount = chooseAmount(context, isCut ? [10, 500, 20_000] : [1, 1, 3, 10]);
    const data = {
      ...(isCut ? { bytes: amount } : { bits: amount }),
      ...(hasFiles === true ? { seed: rng.int(0, 2 ** 31), file: file ?? null } : {}),
    };
    const summary = describe({ variant, targets, data }, context);
    return { kind: 'corrupt', variant, targets, summary, data };
  },
  describe,
  async inject(fault, cluster) {
    if (isReal(cluster)) return damageFiles(fault, cluster);
    const { targets, data } = fault;
    let flipped = 0;
    for (const node of requireDiskControl(cluster, targets)) {
      await node.kill();
      for (let bit = 0; bit < (data.bits ?? 0); bit++) flipped += (await node.flipBit()) ? 1 : 0;
    }
    return { flipped };
  },
  sustain: startOnDamage,
  async heal(fault, cluster) {
    if (isReal(cluster)) return repairFiles(fault, cluster);
    const { targets } = fault;
    for (const node of requireDiskControl(cluster, targets)) await node.start();
    return { started: targets };
  },
};

function chooseLast(variant: string, context: FaultContext): readonly NodeId[] | null {
  const { nodes, afflicted: faulted, maxAfflicted: maxFaulted, rng } = context;
  const minority = nodes.slice(nodes.length - maxFaulted);
  const healthy = minority.filter((node) => !faulted.has(node));
  if (healthy.length === 0 || faulted.size + healthy.length > maxFaulted) return null;
  return variant === 'minority' ? healthy : [rng.pick(healthy)];
}

function describe(
  { targets, data: { bytes, bits = 0 } }: FaultParameters<DamageData>,
  { leader }: View,
): string {
  const nodes = formatNodes(targets, leader);
  if (bytes !== undefined) return `a file of ${nodes} truncated by up to ${bytes} bytes`;
  return `${bits === 1 ? '1 bit' : `${bits} bits`} of the disk of ${nodes} flipped`;
}
