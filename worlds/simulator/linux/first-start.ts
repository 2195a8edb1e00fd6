// Crashes a node while it creates its files for the first time.
//
// The node starts alone, so that neither a peer nor a client sees the crash, and the start of the cluster
// then goes on as in any other run. Whatever fails afterwards is due to what the crash has left on the disk.
import type { FirstStartCrash } from '../../../core/simulation/environment.ts';
import type { Simulation } from '../virtual-time.ts';
import type { DataCall } from './disk/data-files.ts';
import type { LinuxMachine } from './machine.ts';

/** A longer wait would reach more of a slow start, but delay the peers of a node that has fewer kinds of calls. */
const maxAloneMs = 1000;

export class FirstStartAmbush {
  /** What has happened, as a clause. Undefined unless the node has crashed. */
  description: string | undefined;
  readonly #machine: LinuxMachine;
  readonly #crash: FirstStartCrash;
  readonly #time: Simulation;
  readonly #kinds = new Set<string>();
  readonly #ended = new AbortController();

  constructor(machine: LinuxMachine, crash: FirstStartCrash, time: Simulation) {
    this.#machine = machine;
    this.#crash = crash;
    this.#time = time;
  }

  /** Starts the node, and resolves when its peers may start. */
  async run(): Promise<void> {
    this.#machine.isAlone = true;
    await this.#machine.start();
    await this.#time.clock.sleep(maxAloneMs, this.#ended.signal);
    this.#ended.abort();
    this.#machine.isAlone = false;
  }

  observe(machine: LinuxMachine, { verb, pattern, path, isBeginning }: DataCall): void {
    if (machine !== this.#machine || this.#ended.signal.aborted || isBeginning === true) return;
    // A script's helper, such as `initdb`, is an installation, which an operator repeats from scratch.
    if (machine.hasChildProcesses()) return;
    const { kindOfCall, losesPower } = this.#crash;
    if (this.#kinds.add(`${verb} ${pattern}`).size < kindOfCall) return;
    const why = `in its first start, after the ${verb} ${path}`;
    const text = `${machine.id} ${losesPower ? 'lost power' : 'killed'} (${why})`;
    if (!this.#time.admitAct({ kind: 'first start', nodes: [machine.id], text })) return;
    this.description = `${machine.id} had ${losesPower ? 'lost power' : 'been killed'} ${why}`;
    machine.repeatFirstStart();
    machine.crash({ why, losesPower });
    this.#time.markPromisesPending();
    this.#ended.abort();
  }
}
