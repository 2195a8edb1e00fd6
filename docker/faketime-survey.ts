import type Docker from 'dockerode';
import { faketimeSurvey } from '../worlds/local/faketime.ts';
import { execute } from './execute.ts';

/** Sets the arguments to the /proc directories of all processes except the engine's init, if there is one. */
const listProcesses = `set -- /proc/[0-9]*; if grep -qxE '(docker|podman)-init' /proc/1/comm; then shift; fi`;

/**
 * Runs `faketimeSurvey` on the processes of a container. It runs once as each of their users,
 * because even root in a container may not inspect the processes of another user.
 */
export async function surveyContainer(container: Docker.Container): Promise<string> {
  // The shell must not count as a process that has loaded the library.
  const run = (script: string, user?: string): Promise<string> =>
    execute(
      container,
      ['env', '-u', 'LD_PRELOAD', 'sh', '-c', `${listProcesses}; ${script}`],
      user,
    );
  const ids = await run(`for each in "$@"; do grep -s '^[UG]id:' "$each/status"; done; true`);
  const users = [...ids.matchAll(/^Uid:\s+(\d+).*\nGid:\s+(\d+)/gm)].map(
    ([, uid = '', gid = '']) => `${uid}:${gid}`,
  );
  const outputs: string[] = [];
  for (const user of new Set(users)) outputs.push(await run(faketimeSurvey, user));
  return outputs.join('\n');
}
