// Reads what `go build -cover` puts into a program. Go's internal/coverage/defs.go has both formats.
import { hash } from 'node:crypto';
import type { CodeCoverage, CodeFunction } from '../../../core/simulation/code-coverage.ts';
import { createBlockSet } from './block-set.ts';

/** The memory of a process that has ended. */
export interface CoverageDump {
  /** The description of each package that it has initialized. */
  readonly metadata: Buffer;
  readonly counters: Buffer;
}

/** Collects the blocks that any process of a cluster has run. */
export class CoverageCollector {
  /** See `CoveredBlocks`. */
  readonly lockOrders = new Set<string>();
  readonly #programs = new Map<string, ProgramCoverage>();

  /** Returns the function that takes the dumps of a program. */
  watch(sha256: string): (dump: CoverageDump) => void {
    const program = this.#programs.get(sha256) ?? new ProgramCoverage();
    this.#programs.set(sha256, program);
    return (dump) => program.add(dump);
  }

  /** A function that several programs share counts once. */
  getCoverage(): CodeCoverage | undefined {
    const programs = [...this.#programs.values()];
    const functions = new Map<string, CodeFunction>();
    const covered = new Set<number>();
    let blockCount = 0;
    for (const { packages, blocks } of programs) {
      for (const own of packages.flat()) {
        const key = [
          own.file,
          own.name,
          own.blocks[0]?.line,
          own.blocks[0]?.column,
          own.blocks.length,
        ].join();
        const shared = functions.get(key) ?? { ...own, firstBlock: blockCount };
        if (!functions.has(key)) blockCount += own.blocks.length;
        functions.set(key, shared);
        for (const index of own.blocks.keys())
          if (blocks.has(own.firstBlock + index)) covered.add(shared.firstBlock + index);
      }
    }
    if (functions.size === 0) return undefined;
    return {
      code: hash('sha256', Buffer.concat(programs.map(({ metadata }) => metadata))).slice(0, 16),
      functions: [...functions.values()],
      blocks: createBlockSet(covered),
      ...(this.lockOrders.size > 0 && { lockOrders: [...this.lockOrders] }),
    };
  }
}

class ProgramCoverage {
  metadata: Buffer = Buffer.alloc(0);
  packages: readonly (readonly CodeFunction[])[] = [];
  readonly blocks = new Set<number>();

  add({ metadata, counters }: CoverageDump): void {
    // Packages are initialized in a fixed order, but a process may end before all are.
    if (metadata.length > this.metadata.length) {
      this.metadata = metadata;
      this.packages = decodePackages(metadata);
    }
    const readWord = (index: number): number => counters.readUInt32LE(4 * index);
    // A function that has run has its number of blocks, its package, its index and its counters.
    for (let at = 0; at < counters.length / 4;) {
      const blocks = readWord(at++);
      if (blocks === 0) continue;
      const owner = this.packages[readWord(at) - 1]?.[readWord(at + 1)];
      at += 2;
      for (let block = 0; block < blocks; block++)
        if (readWord(at++) !== 0 && owner !== undefined) this.blocks.add(owner.firstBlock + block);
    }
  }
}

const headerBytes = 44;
const functionCountAt = 40;

function decodePackages(metadata: Buffer): CodeFunction[][] {
  const packages: CodeFunction[][] = [];
  let at = 0;
  let blockCount = 0;
  /** Reads an unsigned LEB128. */
  const readNumber = (): number => {
    const byte = metadata.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * readNumber();
  };
  const readString = (): string => {
    const length = readNumber();
    at += length;
    return metadata.toString('utf8', at - length, at);
  };
  const readFunction = (strings: readonly string[]): CodeFunction => {
    const length = readNumber();
    // The name of a method begins with its receiver, which may be a pointer.
    const name = (strings[readNumber()] ?? '').replace('*', '');
    const file = strings[readNumber()] ?? '';
    const blocks = Array.from({ length }, () => ({
      line: readNumber(),
      column: readNumber(),
      endLine: readNumber(),
      endColumn: readNumber(),
      statements: readNumber(),
    }));
    // Whether it is a function literal.
    readNumber();
    blockCount += length;
    return { name, file, blocks, firstBlock: blockCount - length };
  };
  while (at < metadata.length) {
    const end = at + metadata.readUInt32LE(at);
    const length = metadata.readUInt32LE(at + functionCountAt);
    // The header is followed by the offset of each function.
    at += headerBytes + 4 * length;
    const strings = Array.from({ length: readNumber() }, readString);
    packages.push(Array.from({ length }, () => readFunction(strings)));
    if (at !== end) throw new Error('expected the coverage format of Go 1.24, got another');
  }
  return packages;
}
