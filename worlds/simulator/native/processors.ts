import { getArch } from '../../../core/host/platform.ts';
import { arm64 } from './arm64/index.ts';
import type { Processor } from './processor.ts';
import { x86 } from './x86-64/index.ts';

/** By their names in Node.js. */
export const processors: Readonly<Partial<Record<NodeJS.Architecture, Processor>>> = {
  x64: x86,
  arm64,
};

/** That of this machine. On any other, support.ts refuses every program. */
export const processor: Processor = processors[getArch()] ?? x86;
