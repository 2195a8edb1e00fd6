import type Docker from 'dockerode';
import { procPath } from '../core/host/platform.ts';
import { ignoreIfExited } from '../worlds/local/process-tree.ts';
import {
  buildClockLibrary,
  clockLibraryFile,
  writeLibraryOffset,
} from '../worlds/local/wall-clock-library.ts';
import { listContainerPids } from './processes.ts';
import { createTar } from './tar.ts';

/** Puts the clock library into the root directory of a container that is not running. */
export async function putClockLibrary(container: Docker.Container, aheadMs: number): Promise<void> {
  const entry = { path: clockLibraryFile, mode: 0o755, content: buildClockLibrary(aheadMs) };
  await container.putArchive(await createTar([entry]), { path: '/' });
}

/** Docker would replace the file, which running processes have mapped, so dtest writes to theirs itself. */
export async function setClockLibraryOffset(
  container: Docker.Container,
  aheadMs: number,
): Promise<void> {
  const [pid] = await listContainerPids(container);
  if (pid !== undefined) {
    const writing = writeLibraryOffset(procPath(`${pid}/root/${clockLibraryFile}`), aheadMs);
    if (
      await ignoreIfExited(
        pid,
        writing.then(() => true),
      )
    )
      return;
  }
  await putClockLibrary(container, aheadMs);
}
