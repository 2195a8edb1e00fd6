// Counts the storage calls that a node makes during one request, and crashes it at one of them.
import type { StorageCrash, StorageWatch } from '../../../../core/simulation/programs.ts';
import type { Simulation } from '../../virtual-time.ts';
import type { DataCall } from '../disk/data-files.ts';
import { fail } from '../errors.ts';
import type { LinuxMachine } from '../machine.ts';

export class RequestAmbush {
  readonly #time: Simulation;
  readonly #machines: readonly LinuxMachine[];
  #onCall: ((machine: LinuxMachine, call: DataCall) => void) | undefined;

  constructor(time: Simulation, machines: readonly LinuxMachine[]) {
    this.#time = time;
    this.#machines = machines;
  }

  /** May throw the error of a system call, which the halted process never sees. */
  observe(machine: LinuxMachine, call: DataCall): void {
    this.#onCall?.(machine, call);
  }

  watch(node: string, planned?: StorageCrash): StorageWatch {
    const machine = this.#machines.find(({ id }) => id === node) as LinuxMachine;
    let calls = 0;
    let isSynced = true;
    const crash = (why: string): boolean => {
      const { losesPower = false, onCrash } = planned ?? {};
      const text = `${machine.id} ${losesPower ? 'lost power' : 'killed'} ${why}`;
      if (!this.#time.admitAct({ kind: 'ambush', nodes: [machine.id], text })) return false;
      machine.crash({ why, losesPower });
      onCrash?.(text);
      return true;
    };
    this.#onCall = (source, { verb, path, isBeginning }) => {
      // A sync is reported at both of its ends.
      const isSync = verb === 'sync of';
      if (source !== machine || (isSync && isBeginning !== true)) return;
      isSynced = isSync;
      if (++calls !== planned?.atCall || !crash(`before the ${verb} ${path}`)) return;
      // A sync takes time, but any other call would still take effect.
      if (!isSync) fail('EIO');
    };
    return {
      countCalls: () => calls,
      endsInSync: () => isSynced,
      crash: (why) => void crash(why),
      [Symbol.dispose]: () => void (this.#onCall = undefined),
    };
  }
}
