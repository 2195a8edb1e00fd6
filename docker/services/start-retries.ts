// A node with a restart policy may rely on it to outwait a dependency. Docker applies the policy until the
// cluster is ready. From then on, a restart would hide a crash and undo a kill.
import { messageOf } from '../../core/message-of.ts';
import type { Container } from '../../core/system/container.ts';
import type Docker from 'dockerode';
import type { Member } from './start-order.ts';

export function toRestartPolicy({ restart }: Container): Docker.HostRestartPolicy | undefined {
  if (restart?.policy !== 'on-failure') return restart && { Name: restart.policy };
  return { Name: restart.policy, MaximumRetryCount: restart.maxRetries };
}

/** Must be called before the nodes start. Resolves with the function that ends the restarts. */
export async function allowStartRetries(
  nodes: readonly Member[],
  onWarning: ((message: string) => void) | undefined,
): Promise<() => Promise<void>> {
  const retrying: Docker.Container[] = [];
  for (const { name, settings, container } of nodes) {
    const policy = settings && toRestartPolicy(settings);
    if (policy === undefined) continue;
    try {
      // A node that completes is a job, which a restart would hide.
      await container.update({ RestartPolicy: { ...policy, Name: 'on-failure' } });
      retrying.push(container);
    } catch (error) {
      // Podman before 5.1 cannot change a policy, and so could not end it either.
      onWarning?.(`the Compose key \`restart\` of ${name} is not applied: ${messageOf(error)}`);
    }
  }
  return async () => {
    for (const container of retrying) await container.update({ RestartPolicy: { Name: 'no' } });
  };
}
