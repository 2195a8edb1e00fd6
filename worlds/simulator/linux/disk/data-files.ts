import type { Rng } from '../../../../core/math/rng.ts';
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import { fromName } from '../abi.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { RegularFile } from '../files/inodes.ts';
import { clearMemoryFiles } from './damage.ts';
import type { PathKind } from './disk.ts';

/** The files in which a program keeps data, and what the verdict must know about their power losses. */
export class DataFiles {
  /** What power losses have done that POSIX allows, but ext4 would not do. */
  readonly damageBeyondExt4: string[] = [];
  /** The files that may hold data, but that power losses have not reached. */
  readonly sparedFiles = new Set<string>();
  /** Those that the program has read afterwards. */
  readonly sparedFilesInUse = new Set<string>();
  readonly #node: NodeId;
  readonly #files: FileSystem;
  readonly #includesData: (paths: readonly string[]) => boolean;

  constructor(
    node: NodeId,
    files: FileSystem,
    includesData: (paths: readonly string[]) => boolean,
  ) {
    this.#node = node;
    this.#files = files;
    this.#includesData = includesData;
  }

  hasAny(): boolean {
    return this.#listWritten('data').length + this.#listWritten('other').length > 0;
  }

  /** Drops or tears what is not durable, and returns a sentence for each damage. */
  losePower(rng: Rng): string[] {
    clearMemoryFiles(this.#files);
    for (const file of this.#listWritten('other')) {
      const path = fromName(file.getPath());
      this.sparedFiles.add(path);
      file.content.onRead = () => void this.sparedFilesInUse.add(path);
    }
    return this.#files.disk.losePower(rng).map(({ description, isPossibleOnExt4 }) => {
      if (isPossibleOnExt4) return `the power loss ${description}`;
      this.damageBeyondExt4.push(`a power loss of ${this.#node} ${description}`);
      return `the power loss ${description}, as POSIX allows but ext4 does not`;
    });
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
