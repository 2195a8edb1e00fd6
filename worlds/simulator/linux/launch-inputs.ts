// What the nodes of a simulated run were started with. A system file may derive that from the user's
// shell, so it can differ between a run and its replay although no file has changed.
import { hash } from 'node:crypto';
import type { Json } from '../../../core/json.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import type { Guest } from './guest.ts';

/** Records a short hash of the first command line of each machine, and of each of its environment variables. */
export class LaunchInputs {
  readonly #hosts = new Set<string>();
  readonly #values = new Map<string, unknown[]>();

  /** Returns a guest that does the same, and records its starts. */
  watch(guest: Guest): Guest {
    return {
      ...guest,
      start: (options) => {
        const { machine, command, environment } = options;
        if (!this.#hosts.has(machine.hostname)) {
          this.#hosts.add(machine.hostname);
          this.add({ ...environment, [commandInput]: command.join(' ') });
        }
        return guest.start(options);
      },
    };
  }

  /** Like `watch`, for the clients' machine. Its commands follow from the run, and may be thousands. */
  watchClient(guest: Guest): Guest {
    return {
      ...guest,
      start: (options) => {
        this.addNew(options.environment);
        return guest.start(options);
      },
    };
  }

  /** Adds the inputs that have not had these values yet. */
  addNew(inputs: Readonly<Record<string, string>>): void {
    const isNew = ([name, value]: [string, string]): boolean =>
      this.#values.get(name)?.includes(maskSecrets(value)) !== true;
    this.add(Object.fromEntries(Object.entries(inputs).filter(isNew)));
  }

  add(inputs: Readonly<Record<string, string>>): void {
    for (const [name, value] of Object.entries(inputs))
      this.#values.set(name, [...(this.#values.get(name) ?? []), maskSecrets(value)]);
  }

  toFacts(): Record<string, Json> {
    const hashes = [...this.#values].map(
      ([name, values]) => [name, hash('sha256', JSON.stringify(values)).slice(0, 8)] as const,
    );
    return { launchInputs: Object.fromEntries(hashes) };
  }
}

/** The inputs that are no environment variables. */
export const commandInput = 'the command of a node';
export const directoryInput = 'the working directory';
