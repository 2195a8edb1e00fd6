import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { getHomeDirectory } from '../../core/host/platform.ts';
import { readTextFile } from '../../core/host/text-file.ts';

/** How kubectl is kept from adding the user's preferences to dtest's commands. */
export interface Preferences {
  readonly env: Readonly<Record<string, string>>;
  /** The flags to add to `delete`. */
  readonly deleteFlags: readonly string[];
}

/**
 * The user's kuberc file can add flags to every command, such as `--interactive` to `delete`, so it is
 * turned off. But a file that restricts credential plugins is a protection, and stays in force.
 */
export function readPreferences(): Preferences {
  const { KUBERC: named = '' } = process.env;
  const path = named === '' ? join(getHomeDirectory(), '.kube/kuberc') : named;
  const hasPolicy =
    existsSync(path) && parseDocument(readTextFile(path)).has('credentialPluginPolicy');
  return hasPolicy
    ? { env: {}, deleteFlags: ['--interactive=false'] }
    : { env: { KUBERC: 'off' }, deleteFlags: [] };
}
