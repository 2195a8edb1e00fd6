import { lastLines } from '../log-file.ts';

/** A stack trace may follow the error. */
const maxLinesAfterError = 40;
/** How programs report EXDEV, by its name or by the texts of Linux, macOS and musl. */
const crossDeviceError = /\bEXDEV\b|cross-device link/i;

/**
 * Returns how dtest may have caused the end of a process with this log, as a clause. A view and a volume are
 * mounts, and Linux refuses to rename a file across them.
 */
export function explainRefusedRename(log: string): string | undefined {
  if (!crossDeviceError.test(lastLines(log, maxLinesAfterError))) return undefined;
  return (
    "dtest's view of the files, or its volume for disk faults, may have made Linux refuse that rename; " +
    'rename only within the project, TMPDIR and `dataDir`, and under disk faults only within `dataDir`'
  );
}
