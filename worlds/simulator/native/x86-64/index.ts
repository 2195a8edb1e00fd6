import type { Processor } from '../processor.ts';
import { findPatches } from './patches.ts';

export const x86: Processor = {
  name: 'x86-64',
  elfMachine: 62,
  platformName: 'x86_64',
  // The features of `cpuid` leaf 1 that every x86-64 processor has.
  getHardwareCapabilities: () => 0x078b_fbff,
  vdso: { prefix: '__vdso_', version: { name: 'LINUX_2.6', hash: 0x3ae75f6 } },
  frameOffsets: { stackPointer: 160, framePointer: 120, programCounter: 168 },
  renameAndUnlink: ['rename', 'unlink'],
  findPatches: (file, { functions }) => findPatches(file, functions),
  listUncontrolled: () => [],
};
