import type { WorldName } from '../../core/cluster.ts';
import { buildOrdinaryProgram } from '../../core/go-build.ts';
import type { Plan } from '../../core/run.ts';
import type { System } from '../../core/system.ts';
import { buildForSimulator } from '../../worlds/simulator/go/build.ts';

/** Builds the Go program of a system if the world runs it, and returns what a plan says about it. */
export function planProgram(
  { launch: { go, image } }: System,
  world: WorldName,
): Pick<Plan, 'hasOpaqueNodes' | 'programSha256'> {
  if (go === undefined) return {};
  if (world === 'sim') return { hasOpaqueNodes: true, programSha256: buildForSimulator(go).sha256 };
  const isUsed = world === 'local' || (world === 'docker' && image.kind === 'host');
  return isUsed ? { programSha256: buildOrdinaryProgram(go).sha256 } : {};
}

/** Reports a build before the plan starts it, because it blocks and may take minutes. */
export function announceBuild(
  { launch: { go } }: System,
  onNote: ((line: string) => void) | undefined,
): void {
  if (go !== undefined) onNote?.(`building ${go.path} with go`);
}
