// Follows the exits of the companions. Docker forgets an exit when it restarts a container, so they come from its events.
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type { Service } from '../../core/cluster/service.ts';
import { collectLogEnd } from '../../worlds/local/log-file.ts';
import type { Engine } from '../engine.ts';
import { streamOutput } from '../logs.ts';
import type { Member } from './start-order.ts';

export interface WatchedServices extends Disposable {
  readonly services: readonly Service[];
}

interface Exit {
  readonly containerId: string;
  readonly atMs: number;
  readonly code: number;
}

interface DockerEvent {
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly exitCode?: string } };
}

/** Must be called before the companions start. `members` also includes the nodes. */
export async function watchServices(
  { streams }: Engine,
  companions: readonly Member[],
  members: readonly Member[],
): Promise<WatchedServices> {
  if (companions.length === 0) return { services: [], [Symbol.dispose]: () => undefined };
  const container = companions.map((each) => each.container.id);
  const filters = { type: ['container' as const], event: ['die'], container };
  const events = (await streams.getEvents({ filters })) as Readable;
  const exits: Exit[] = [];
  createInterface({ input: events })
    .on('line', (line) => {
      const { ID: containerId, Attributes: attributes } = (JSON.parse(line) as DockerEvent).Actor;
      exits.push({ containerId, atMs: performance.now(), code: Number(attributes.exitCode) });
    })
    // `listExits` reports the loss of the stream.
    .on('error', () => undefined);
  const services = companions.map((companion): Service => {
    const listOwn = (): Exit[] =>
      exits.filter((each) => each.containerId === companion.container.id);
    return {
      name: companion.name,
      isOptional: isOptional(companion, members),
      isPermanent: (companion.settings?.restart?.policy ?? 'on-failure') !== 'on-failure',
      async listExits() {
        const { State: state } = await companion.container.inspect();
        if (!events.readable)
          throw new Error('expected Docker to report the exits of services, but it has stopped');
        const isUp = state.Running && !state.Restarting;
        return listOwn().map(({ atMs, code }, at, all) => ({
          agoMs: performance.now() - atMs,
          code,
          hasRestarted: isUp || at < all.length - 1,
        }));
      },
      async logs() {
        const output = await collectLogEnd(streamOutput([companion.container]));
        return [output.trimEnd(), ...describeExits(listOwn()), ''].join('\n');
      },
    };
  });
  return { services, [Symbol.dispose]: () => void events.destroy() };
}

function isOptional({ settings }: Member, members: readonly Member[]): boolean {
  const uses = members
    .flatMap((member) => member.settings?.dependsOn ?? [])
    .filter(({ service }) => service === settings?.service);
  return uses.length > 0 && uses.every(({ isRequired }) => !isRequired);
}

function describeExits(exits: readonly Exit[]): string[] {
  const last = exits.at(-1);
  if (last === undefined) return [];
  const times = exits.length === 1 ? '' : `${exits.length} times, last `;
  return [`[dtest] exited ${times}with code ${last.code}`];
}
