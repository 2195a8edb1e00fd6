import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { createMachineClock } from '../local-clock.ts';
import { Disk } from './disk/disk.ts';
import { FileSystem } from './files/file-system.ts';
import { virtualPaths } from './files/initial-files.ts';
import { LogCopies } from './files/log-copies.ts';
import type { Guest, Guests } from './guest.ts';
import { clientHostname } from './layout.ts';
import type { LinuxMachineOptions } from './machine.ts';
import { createClientNetwork } from './network/client-network.ts';
import { Pipe } from './network/pipe.ts';
import type { NodeLog } from './node-log.ts';

export type ClientProgramOptions = Pick<
  LinuxMachineOptions,
  'time' | 'conditions' | 'rng' | 'host' | 'store' | 'installation' | 'launcher'
> &
  Pick<Guests, 'createClientGuest'>;

const stepMs = 1;

/** Creates the clients' machine, which no fault affects. */
export function createClientMachine(options: ClientProgramOptions, log: NodeLog): VirtualNetwork {
  return {
    ...createClientNetwork(options.host),
    startProgram: createClientPrograms(options),
    logClientLine: (line) => log.write(Buffer.from(`${line}\n`)),
  };
}

function createClientPrograms(options: ClientProgramOptions): VirtualNetwork['startProgram'] {
  const { time, conditions, host, store, launcher } = options;
  const clock = createMachineClock(time, { ...conditions.clocks, drift: 0 }, options.rng);
  const ignore = (): void => undefined;
  const installed = new Map<string, { readonly guest: Guest; readonly files: FileSystem }>();
  // Most runs start no process here, and a Go system needs no native guest then.
  const install = (kind: 'built' | 'other') => {
    const guest = options.createClientGuest?.(kind);
    if (guest === undefined) throw new Error('expected a simulation with clients');
    const files = new FileSystem({
      store,
      disk: new Disk(time, 'ext4'),
      getWallMs: () => clock.wallMs(),
      onChange: ignore,
    });
    guest.install(files, { ...options.installation, hostname: clientHostname });
    installed.set(kind, { guest, files });
    return { guest, files };
  };
  let count = 0;
  const gaps = new Set<string>();
  return ({ program, args, environment = {}, hasNoInput = false }, events) => {
    const kind = program === undefined ? 'built' : 'other';
    const { guest, files } = installed.get(kind) ?? install(kind);
    const rng = options.rng.split(`process ${count++}`);
    const input = new Pipe();
    input.capacityBytes = Infinity;
    const writer = input.open({ input: false, output: true });
    // The client may respond to an event by ending the process, so none is reported during a turn.
    const process = guest.start({
      time,
      clock,
      launcher,
      command: [program ?? virtualPaths.program, ...args],
      environment,
      machine: {
        hostname: clientHostname,
        host,
        files,
        rng,
        logs: new LogCopies(time, []),
        drawSyncMs: () => stepMs,
        drawStallMs: () => 0,
        onEvent: ignore,
        onFailedCall: ignore,
      },
      bootMs: stepMs * (1 + rng.float()),
      hasRandomSchedule: conditions.goroutines !== undefined,
      ...(!hasNoInput && { input: input.open({ input: true, output: false }) }),
      getWallOffsetMs: () => clock.getWallOffsetMs(),
      onOutput(bytes, fd) {
        const copy = Buffer.from(bytes);
        time.after(0, () => events.output(copy, fd));
      },
      onGap(what) {
        if (gaps.has(what)) return;
        gaps.add(what);
        time.after(0, () => events.output(Buffer.from(`[dtest] the simulator lacks ${what}\n`), 2));
      },
      onExit: (code) => time.after(0, () => events.exit(code)),
    });
    return { write: (bytes) => void writer.write(bytes), kill: () => process.kill() };
  };
}
