import { readSysctl } from '../../../../core/host/platform.ts';
import { arm64Features, readProcessorFeatures } from '../../linux/processor.ts';
import type { Processor } from '../processor.ts';
import { findPatches } from './patches.ts';

export const arm64: Processor = {
  name: 'arm64',
  elfMachine: 183,
  platformName: 'aarch64',
  getHardwareCapabilities: () =>
    readProcessorFeatures()
      .split(' ')
      .reduce((bits, name) => bits | (arm64Features.get(name) ?? 0), 0),
  vdso: { prefix: '__kernel_', version: { name: 'LINUX_2.6.39', hash: 0x75fcb89 } },
  frameOffsets: { stackPointer: 432, framePointer: 416, programCounter: 440 },
  renameAndUnlink: ['renameat', 'unlinkat'],
  findPatches,
  listUncontrolled: () => [
    'on arm64, a real interrupt can make an exclusive store (stxr) fail, and a program can notice that',
    ...(canTrapCounter() ? [] : ['before Linux 6.12, generated code can read the real counter']),
  ],
};

function canTrapCounter(): boolean {
  const release = readSysctl('kernel.osrelease') ?? '';
  return release.localeCompare('6.12', 'en', { numeric: true }) >= 0;
}
