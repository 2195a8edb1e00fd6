import type { SimulatedEnvironment } from '../../../core/simulation/environment.ts';
import type { NodeExit } from '../../../core/cluster/incarnation.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Launch } from '../../../core/system/system.ts';
import { defaultElectionMs } from '../../../core/simulation/environment.ts';
import { createLaunch } from '../../../core/system/defaults.ts';
import { defaultEnvironment } from '../environment.ts';
import { createSimulation } from '../virtual-time.ts';
import { virtualPaths } from './files/initial-files.ts';
import type { Guest } from './guest.ts';
import type { LinuxMachine } from './machine.ts';
import { createLinuxMachines } from './machines.ts';
import { Backlog } from './network/backlog.ts';

const maxSeconds = 600;

/** Runs a program on a single simulated machine until it exits. */
export function runAlone(
  guest: Guest,
  seed: number,
  launch: Partial<Launch> = {},
  conditions: SimulatedEnvironment = defaultEnvironment,
): NodeExit {
  const time = createSimulation();
  using created = createLinuxMachines({
    time,
    nodes: ['n1'],
    launch: createLaunch({
      ports: [],
      image: { kind: 'host' },
      command: () => [virtualPaths.program],
      ...launch,
    }),
    settings: {},
    conditions,
    rng: rngOf(seed),
    guests: { facts: {}, getGuest: () => guest },
    transmit: (_from, _to, deliver) => deliver(),
    backlog: new Backlog(time),
    electionMs: defaultElectionMs,
    onEvent: () => undefined,
  });
  const machine = created.machines[0] as LinuxMachine;
  machine.boot();
  time.after(maxSeconds * 1e9, () => {
    throw new Error(`expected the program to exit within ${maxSeconds} s of virtual time`);
  });
  for (;;) {
    time.step();
    const exit = machine.getExit();
    if (exit !== undefined) return exit;
  }
}
