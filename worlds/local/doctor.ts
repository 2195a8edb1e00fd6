import { randomUUID } from 'node:crypto';
import { globSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isLinux } from '../../core/host/platform.ts';
import { faketimeLibrary } from './faketime.ts';
import type { NamespaceProblem } from './namespaces/support.ts';
import { findNamespaceSupport } from './network-mode.ts';
import { explainNoVolumes } from './storage/disk-tool.ts';
import { openData, unmountVolume } from './storage/volume.ts';
import { canSetWallClocks } from './wall-clock.ts';

/** Maps each mechanism to the reason why it is unavailable, or null if it works. */
type MechanismSupport = Readonly<Record<string, string | null>>;

/** Probes which link, disk and clock faults work on local processes. */
export async function inspectLocal(): Promise<{
  /** Why nodes cannot have network namespaces, or null if they can. */
  readonly namespaces: NamespaceProblem | null;
  readonly disks: MechanismSupport;
  readonly clocks: MechanismSupport;
}> {
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'dtest-doctor-'));
  const directory = scratch.path;
  const { noVolume } = await openData(
    directory,
    randomUUID(),
    explainNoVolumes({ changed: ['disk'] }),
  );
  unmountVolume(directory);
  const hasLibrary = globSync(faketimeLibrary.replace('$LIB', '{lib,lib64,lib/*}')).length > 0;
  return {
    namespaces: findNamespaceSupport().problem ?? null,
    disks: { 'a loop device': noVolume },
    clocks: {
      vDSO: canSetWallClocks ? null : 'needs Linux on x86-64',
      libfaketime: isLinux() ? (hasLibrary ? null : 'not installed') : 'needs Linux',
    },
  };
}
