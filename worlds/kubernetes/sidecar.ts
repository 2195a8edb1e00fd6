/* Acts on the processes of a node's pod through a shell in its sidecar. */
import { type Session, createSession } from '../links/shell.ts';
import { gateFile, sidecarName } from './instrument.ts';
import type { Lifecycle } from './lifecycle.ts';

export interface Sidecar {
  readonly shell: Session;
  /** Resolves when the connection has ended, with kubectl's error output. */
  readonly ended: Promise<string>;
  /** Lets the pod's other containers start. */
  openGate(): Promise<void>;
  isListening(address: string, port: number): Promise<boolean>;
  /** Stops every process, and resolves with their number once the kernel reports them as stopped. */
  pause(): Promise<number>;
  resume(): Promise<void>;
  /** From now on, kills every new process, such as a `preStop` hook or a restarted container. */
  killNewProcesses(): Promise<void>;
  /** Kills every process, and resolves when none is left. */
  kill(): Promise<void>;
}

/**
 * `list_processes` sets `found` to the processes of the other containers, and `running` to those
 * that are not stopped. It skips the sandbox (process 1), zombies, and the runtime's own processes,
 * whose suspension would block the runtime.
 *
 * `signal_until SIGNAL LIST` repeats the signal until that list is empty, because a process may fork.
 */
const functions = `
read -r -d '' own_cgroup < /proc/self/cgroup
exec {idle}<> <(:)
list_processes() {
  local path cgroup stat state
  found=() running=()
  for path in /proc/[0-9]*; do
    cgroup= stat=
    { read -r -d '' cgroup < $path/cgroup; read -r -d '' stat < $path/stat; } 2> /dev/null
    state=\${stat##*) }
    [[ $path = /proc/1 || -z $stat || $cgroup = "$own_cgroup" || $stat = *'(runc:['* || $state = [ZX]* ]] && continue
    found+=(\${path#/proc/})
    [[ $state = [Tt]* ]] || running+=(\${path#/proc/})
  done
  return 0
}
signal_until() {
  local -n remaining=$2
  local end=$((SECONDS + 8))
  while list_processes; (( \${#remaining[@]} > 0 )); do
    (( SECONDS < end )) || { echo "SIG$1 had no effect on the processes \${remaining[*]}"; return 1; }
    kill -$1 "\${remaining[@]}" 2> /dev/null
    read -r -t 0.005 -u $idle
  done
  return 0
}
kill_new_processes() {
  list_processes
  local old=" \${found[*]} " pid
  while list_processes; do
    for pid in "\${found[@]}"; do [[ $old = *" $pid "* ]] || kill -KILL $pid; done
    read -r -t 0.02 -u $idle
  done
}`;

const connectTimeoutMs = 60_000;

/** Opens a shell in the running sidecar of a pod. */
export async function connectToSidecar(
  pod: string,
  lifecycle: Lifecycle,
  scriptTimeoutMs: number,
): Promise<Sidecar> {
  const command = ['bash', '-c', 'echo; exec bash --norc --noprofile'];
  const child = lifecycle.spawn(['exec', '-i', pod, '-c', sidecarName, '--', ...command]);
  const { stdin, stdout, ended } = child;
  const shell = createSession(stdin, stdout, `the sidecar of pod/${pod}`, scriptTimeoutMs);
  let hasResponded = false;
  stdout.once('data', () => (hasResponded = true));
  stdin.once('close', () => child.stop());
  void ended.then(() => shell.close());
  try {
    // Connecting may take longer than a script is allowed to.
    await lifecycle.waitUntil(() => hasResponded || !shell.alive(), {
      expected: `a shell in the sidecar of pod/${pod}`,
      timeoutMs: connectTimeoutMs,
    });
    await shell.run(functions);
  } catch (cause) {
    shell.close();
    const errors = await ended;
    throw errors === '' ? cause : new Error(`kubectl exec ${pod} failed: ${errors}`, { cause });
  }
  const run = async (script: string): Promise<void> => {
    await shell.run(script);
  };
  return {
    shell,
    ended,
    openGate: () => run(`: > ${gateFile}`),
    async isListening(address, port) {
      const probe = `{ : < /dev/tcp/${address}/${port}; } 2> /dev/null && echo yes || true`;
      return (await shell.run(probe)).includes('yes');
    },
    pause: async () => Number(await shell.run('signal_until STOP running && echo ${#found[@]}')),
    resume: () => run('list_processes; kill -CONT "${found[@]}" 2> /dev/null; true'),
    killNewProcesses: () => run('kill_new_processes > /dev/null 2>&1 &'),
    kill: () => run('signal_until KILL found'),
  };
}
