import { execaSync } from 'execa';
import { getEmulatedNamespaceError, isLinux, isRootUser } from '../../../core/host/platform.ts';
import {
  type UserTools,
  createToolEnvironment,
  createUnshareCommand,
  createUserCommand,
  findTool,
} from '../namespaces/support.ts';

const programs = ['unshare', 'nsenter', 'bash', 'mount', 'umount', 'pivot_root'];
const probeTimeoutMs = 30_000;

let cached: { readonly tools: UserTools | undefined } | undefined;

/** Returns the tools with which this user can create a mount namespace, or undefined if that is denied. */
export function findViewTools(): UserTools | undefined {
  if (!isLinux() || getEmulatedNamespaceError() !== undefined) return undefined;
  cached ??= { tools: probeTools() };
  return cached.tools;
}

function probeTools(): UserTools | undefined {
  const paths = programs.map(findTool);
  const [unshare, nsenter] = paths;
  if (unshare === undefined || nsenter === undefined || paths.includes(undefined)) return undefined;
  const tools = { unshare, nsenter, needsUserNamespace: !isRootUser() };
  const command = [...createUnshareCommand(tools, '--mount'), ...createUserCommand(tools, '/')];
  const [file = '', ...args] = command;
  const { failed } = execaSync(file, [...args, 'true'], {
    env: createToolEnvironment(),
    extendEnv: false,
    stdin: 'ignore',
    timeout: probeTimeoutMs,
    reject: false,
  });
  return failed ? undefined : tools;
}
