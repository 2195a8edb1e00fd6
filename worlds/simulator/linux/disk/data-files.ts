import type { Rng } from '../../../../core/math/rng.ts';
import type { FileDamage } from '../../../../core/simulation/file-damage.ts';
import { toPathPattern } from '../../../../core/simulation/path-pattern.ts';
import { fromName } from '../abi.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { RegularFile } from '../files/inodes.ts';
import { clearMemoryFiles } from './damage.ts';
import type { PathKind } from './disk.ts';
import type { StorageCall } from './fault-state.ts';
import { drawLossChoices } from './loss-choices.ts';

/** A call, with the pattern of the paths that are like its own. */
export interface DataCall extends StorageCall {
  readonly pattern: string;
}

const maxCachedPatterns = 1000;

/** The files in which a program keeps data, and what the verdict must know about their power losses. */
export class DataFiles {
  /** Every change of a file that the simulator has made, in order. */
  readonly damages: FileDamage[] = [];
  /** The files that may hold data, but that power losses have not reached. */
  readonly sparedFiles = new Set<string>();
  /** Those that the program has read afterwards. */
  readonly sparedFilesInUse = new Set<string>();
  readonly #files: FileSystem;
  readonly #includesData: (paths: readonly string[]) => boolean;

  constructor(files: FileSystem, includesData: (paths: readonly string[]) => boolean) {
    this.#files = files;
    this.#includesData = includesData;
  }

  hasAny(): boolean {
    return this.#listWritten('data').length + this.#listWritten('other').length > 0;
  }

  /** Lets a function decide which calls fail. Those on logs and PID files never do. */
  watchCalls(onCall: (call: DataCall) => boolean): void {
    const patterns = new Map<string, string | null>();
    this.#files.disk.faults.onCall = (call) => {
      const { path } = call;
      if (patterns.size > maxCachedPatterns) patterns.clear();
      if (!patterns.has(path))
        patterns.set(path, this.#includesData([path]) ? toPathPattern(path) : null);
      const pattern = patterns.get(path);
      return typeof pattern === 'string' && onCall({ ...call, pattern });
    };
  }

  /** Drops or tears what is not durable. */
  losePower(rng: Rng): void {
    clearMemoryFiles(this.#files);
    for (const file of this.#listWritten('other')) {
      const path = fromName(file.getPath());
      this.sparedFiles.add(path);
      file.content.onRead = () => void this.sparedFilesInUse.add(path);
    }
    this.#files.disk.losePower(this.#files.root, drawLossChoices(rng));
  }

  /** Lists the files that the program has written, without its logs and PID files. */
  #listWritten(kind: PathKind): RegularFile[] {
    const { root, disk } = this.#files;
    return [...root.walk()]
      .filter(
        (file) =>
          file.modified !== undefined && (disk.classify?.(file.getPath()) ?? 'data') === kind,
      )
      .filter((file) => this.#includesData([fromName(file.getPath())]));
  }
}
