// Copies of a machine's files, for a run that is recorded.
import type { FileCopy } from '../../trace.ts';
import { fromName, pageBytes } from '../abi.ts';
import type { FileSystem } from './file-system.ts';

/** Copies the data files that the program has written. */
export function copyFiles({ root, disk }: FileSystem): FileCopy[] {
  return [...root.walk()]
    .filter((file) => file.modified !== undefined && disk.holds(file))
    .map((file) => {
      const { content } = file;
      const pages = content.listPages(0, content.size);
      return {
        path: fromName(file.getPath()),
        size: content.size,
        pages: new Map(pages.map((offset) => [offset, content.read(offset, pageBytes)])),
      };
    });
}
