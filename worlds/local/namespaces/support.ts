import { delimiter } from 'node:path';
import { execaSync } from 'execa';
import {
  getEmulatedNamespaceError,
  getGroupId,
  getUserId,
  isLinux,
  isRootUser,
  procPath,
  readSysctl,
} from '../../../core/host/platform.ts';
import { findProgram } from '../../shared/find-program.ts';

/** How this user creates and enters namespaces. */
export interface UserTools {
  /** The absolute paths of `unshare` and `nsenter`, because a node may have another PATH. */
  readonly unshare: string;
  readonly nsenter: string;
  /** False for root, whose nodes must be able to switch to other users. */
  readonly needsUserNamespace: boolean;
}

/** How this machine sets up network namespaces. */
export interface NamespaceTools extends UserTools {
  /** The variant of iptables that can translate addresses. */
  readonly iptables: string;
}

/** Why nodes cannot have network namespaces. */
export interface NamespaceProblem {
  /** A clause. */
  readonly reason: string;
  /** How to remove the problem, as an imperative clause. Absent if dtest knows no way. */
  readonly remedy?: string;
  /** A command line for the remedy that is too long for a message. `dtest doctor` prints it. */
  readonly command?: string;
}

export type NamespaceSupport =
  | { readonly tools: NamespaceTools; readonly problem?: undefined }
  | { readonly tools?: undefined; readonly problem: NamespaceProblem };

const notLinux: NamespaceProblem = {
  reason: 'network namespaces need Linux',
  remedy: 'run dtest in a Linux container (`dtest doctor` prints the command)',
  command: [
    'docker run --rm -it --init --privileged -v "$PWD:/work" -w /work node:26 \\',
    "  sh -c 'apt-get update && apt-get install -y iproute2 iptables && bash'",
  ].join('\n'),
};

/** Ubuntu sets it to 1 since 24.04, also on GitHub's runners. */
const appArmorSysctl = 'kernel.apparmor_restrict_unprivileged_userns';

const programs = ['unshare', 'nsenter', 'bash', 'ip', 'ss', 'iptables', 'perl'];
const probeTimeoutMs = 30_000;

/** Uses each kernel feature once, and prints the variant of iptables that works. */
const probeScript = `
ip -batch - << 'END' || exit
link add name br0 type bridge
link add name left0 type veth peer name right0
END
echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet || exit
for tables in iptables-nft iptables-legacy; do
$tables-restore -w << 'END' && echo $tables && exit
*nat
-A OUTPUT -p tcp -m multiport --dports 1 -j DNAT --to-destination 127.0.0.2
-A PREROUTING -p tcp -j REDIRECT --to-ports 1
-A INPUT -j SNAT --to-source 127.0.0.1
COMMIT
END
done
exit 1`;

let cached: NamespaceSupport | undefined;

/**
 * Finds out whether this user can give nodes network namespaces, by creating one. It is synchronous
 * because planning depends on it, and runs once per process.
 */
export function detectNamespaces(): NamespaceSupport {
  if (!isLinux()) return { problem: notLinux };
  const emulatedError = getEmulatedNamespaceError();
  if (emulatedError !== undefined) return { problem: describeDenial(emulatedError) };
  cached ??= probeNamespaces();
  return cached;
}

/** Returns the environment of dtest's own scripts. A user's PATH often lacks the network tools. */
export function createToolEnvironment(): NodeJS.ProcessEnv {
  return {
    PATH: [process.env.PATH ?? '', '/usr/sbin', '/sbin'].join(delimiter),
    LC_ALL: 'C',
    // The default lock of iptables-legacy is writable only by root. Each namespace has one writer.
    XTABLES_LOCKFILE: procPath('self/comm'),
  };
}

/** Returns the absolute path of one of dtest's own tools, if it is installed. */
export function findTool(name: string): string | undefined {
  const directories = (createToolEnvironment().PATH ?? '').split(delimiter);
  return findProgram(
    name,
    directories.filter((each) => each.startsWith('/')),
  );
}

/** Returns the command prefix that runs a program in a new namespace, with root's rights in it. */
export function createUnshareCommand(tools: UserTools, namespace: '--net' | '--mount'): string[] {
  return [tools.unshare, ...(tools.needsUserNamespace ? ['--map-root-user'] : []), namespace];
}

/** Returns the command prefix that runs a program in these namespaces of a process. The PID does not change. */
export function createEnterCommand(
  tools: UserTools,
  pid: number,
  namespaces: readonly string[] = ['--net'],
): string[] {
  const user = tools.needsUserNamespace ? ['--user', '--preserve-credentials'] : [];
  return [tools.nsenter, `--target=${pid}`, ...user, ...namespaces, '--'];
}

/**
 * Returns the command prefix that turns the root of a user namespace back into this user. It also changes
 * to `directory`, since a process loses its working directory when it enters a mount namespace.
 */
export function createUserCommand(tools: UserTools, directory?: string): string[] {
  const ids = [`--map-user=${getUserId()}`, `--map-group=${getGroupId()}`];
  const flags = [
    ...(tools.needsUserNamespace ? ids : []),
    ...(directory === undefined ? [] : [`--wd=${directory}`]),
  ];
  return flags.length === 0 ? [] : [tools.unshare, ...flags, '--'];
}

function probeNamespaces(): NamespaceSupport {
  const env = createToolEnvironment();
  const paths = new Map(programs.map((name) => [name, findTool(name)]));
  const missing = programs.filter((name) => paths.get(name) === undefined);
  if (missing.length > 0) {
    const reason = `network namespaces need ${missing.join(', ')}`;
    const remedy = 'install the packages util-linux, iproute2, iptables, bash and perl';
    return { problem: { reason, remedy } };
  }
  const tools = {
    unshare: paths.get('unshare') ?? '',
    nsenter: paths.get('nsenter') ?? '',
    needsUserNamespace: !isRootUser(),
  };
  const [file = '', ...args] = createUnshareCommand(tools, '--net');
  const script = `"$@" true || exit\n${probeScript}`;
  const result = execaSync(
    file,
    [...args, 'bash', '-c', script, 'bash', ...createUserCommand(tools)],
    { env, extendEnv: false, stdin: 'ignore', timeout: probeTimeoutMs, reject: false },
  );
  if (!result.failed) return { tools: { ...tools, iptables: result.stdout.trim() } };
  if (result.timedOut) {
    const reason = `the test of network namespaces did not finish within ${probeTimeoutMs / 1000} s`;
    return { problem: { reason, remedy: 'try again when this machine is less busy' } };
  }
  const detail = (result.originalMessage ?? result.stderr).trim().split('\n')[0] ?? '';
  return { problem: describeDenial(detail) };
}

function describeDenial(detail: string): NamespaceProblem {
  const allow = `\`sudo sysctl -w ${appArmorSysctl}=0\``;
  return {
    reason: `this user cannot set up network namespaces (${detail})`,
    remedy:
      readSysctl(appArmorSysctl) === '1' && !isRootUser()
        ? `allow user namespaces with ${allow}`
        : `allow user namespaces (on Ubuntu 24.04: ${allow}; in a container: start it with --privileged)`,
  };
}
