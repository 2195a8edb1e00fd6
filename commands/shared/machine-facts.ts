import { availableParallelism } from 'node:os';
import type { Json } from '../../core/json.ts';
import { getArch, getOs } from '../../core/host/platform.ts';
import { readPackageJson } from '../../core/host/package-root.ts';

/** The version of dtest and the platform, as recorded in a saved run. */
export function describeMachine(): Record<string, Json> {
  return {
    dtest: readPackageJson().version,
    node: process.versions.node,
    platform: `${getOs()} ${getArch()}`,
    cores: availableParallelism(),
  };
}
