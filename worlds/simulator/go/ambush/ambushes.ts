import type { Ambushable } from '../../../../core/ambush.ts';
import type { NodeId } from '../../../../core/node-id.ts';
import type { System } from '../../../../core/system.ts';
import { type AmbushTarget, type Ambushes, createAmbushes } from '../../ambush/ambushes.ts';
import type { Links } from '../../links.ts';
import { transmit } from '../../send.ts';
import type { GoMachine } from '../machine.ts';
import type { MachinesOptions } from '../machines.ts';
import { type EventAmbushOptions, EventAmbushes } from './at-events.ts';
import { RoleProbe } from './role-probe.ts';

export interface ProgramAmbushes {
  readonly port: Ambushable;
  readonly atElections: Ambushes;
  readonly hooks: Pick<MachinesOptions, 'transmit' | 'watchesSyncs' | 'onEvent'>;
  add(machine: GoMachine): void;
}

interface ProgramAmbushOptions extends EventAmbushOptions, Pick<System, 'driver'> {
  readonly network: Links;
}

/** The election time for which an ambush chooses the length of its cuts. */
const bundledElectionMs = 250;

/** Connects Go programs to the ambushes at elections, and to those at system calls. */
export function createProgramAmbushes(options: ProgramAmbushOptions): ProgramAmbushes {
  const { time, network, driver, electionMs, rng } = options;
  const machines = new Map<NodeId, GoMachine>();
  const targets = new Map<NodeId, AmbushTarget>();
  const probe = new RoleProbe(time, (id) => driver.inspect(machines.get(id) as GoMachine));
  const atEvents = new EventAmbushes({ ...options, rng: rng.split('events') });
  const atElections = createAmbushes({
    time,
    machines: targets,
    rng: rng.split('ambush'),
    standing: (id) => probe.getRole(id),
    coveragePoints: () => [],
  });
  const path = { network, ambushes: atElections };
  return {
    atElections,
    add(machine) {
      machines.set(machine.id, machine);
      targets.set(machine.id, {
        note: (message) => machine.note(message),
        powerCycle: (why) => machine.crash({ why, losesPower: true }),
      });
    },
    hooks: {
      transmit: (from, to, deliver) =>
        probe.afterResponse(from, () => transmit(path, from, to, deliver)),
      watchesSyncs: () => atEvents.awaits('synced'),
      onEvent(machine, event) {
        const { id } = machine;
        atEvents.observe(machine, event);
        if (event.kind !== 'send' || atElections.activeTrigger() === null) return;
        probe.ask(id);
        probe.afterResponse(id, () => atElections.activeTrigger()?.sends?.(id));
      },
    },
    port: {
      async beginAmbush(ambush) {
        if ('event' in ambush) {
          atEvents.begin(ambush);
          return;
        }
        // A trigger compares later terms with those at its start.
        for (const id of machines.keys()) probe.ask(id);
        for (const id of machines.keys())
          await new Promise<void>((done) => probe.afterResponse(id, done));
        const cutMs = (ambush.cutMs * electionMs) / bundledElectionMs;
        await atElections.port.beginAmbush({ ...ambush, cutMs });
      },
      listAmbushSteps: () => atEvents.steps,
      endAmbush: () =>
        atElections.activeTrigger()
          ? atElections.port.endAmbush()
          : Promise.resolve(atEvents.end()),
    },
  };
}
