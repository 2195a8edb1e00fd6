// Decides which request takes the next step, and records the other choices for later cases.
import type { Statement } from '../../core/system/statement.ts';
import type { Case, Switch } from './cases.ts';
import type { Request, RequestIdentity, RequestStep } from './scheduled-request.ts';

/** A step before which another request could have run. */
export interface Alternative extends Switch, RequestStep {
  /** Whether it interrupts a request that could continue. */
  readonly isPreemption: boolean;
  /** The request that has to wait. */
  readonly from: RequestIdentity;
}

export interface InterleavingOptions extends Pick<Case, 'switches' | 'observed' | 'defersJobs'> {
  /** How often the run without faults sent each label. */
  readonly usualCounts: ReadonlyMap<string, number>;
}

/** A request that repeats a statement this much more often than usual polls for what another one holds. */
const maxExtraRepeats = 4;

/** The order of the steps in one case. */
export class Interleaving {
  /** The alternatives after the last switch, in order. */
  readonly alternatives: Alternative[] = [];
  readonly madeSwitches: Alternative[] = [];
  readonly #options: InterleavingOptions;
  readonly #switches: Switch[];
  readonly #observed: string[];
  /** For each statement that a switch has held, the request that ran instead. */
  readonly #overtakers = new Map<Statement | undefined, Request>();
  #current: Request | undefined;
  #labelsInTurn: string[] = [];

  constructor(options: InterleavingOptions) {
    this.#options = options;
    this.#switches = [...(options.switches ?? [])];
    this.#observed = [...(options.observed ?? [])];
  }

  get hasMadeAllSwitches(): boolean {
    return this.#switches.length === 0;
  }

  /** The request that took the latest step. */
  get current(): Request | undefined {
    return this.#current;
  }

  /** Whether the next switch interrupts a request at this position. */
  isSwitchDue({ number }: Request, position: string): boolean {
    return this.#switches[0]?.before === `${number} ${position}`;
  }

  /** Returns the request that ran while a switch held this statement. */
  getOvertaker(statement: Statement): Request | undefined {
    return this.#overtakers.get(statement);
  }

  /** Releases one step, and returns its request. Returns undefined if no step is held. */
  takeStep(requests: readonly Request[]): Request | undefined {
    const next = this.#choose(requests);
    if (next === undefined) return undefined;
    if (next !== this.#current) this.#labelsInTurn = [];
    this.#current = next;
    const gate = next.gates.shift();
    this.#labelsInTurn.push(gate?.label ?? '');
    const observedAt = this.#observed.indexOf(gate?.label ?? '');
    if (observedAt >= 0) this.#observed.splice(observedAt, 1);
    gate?.open();
    return next;
  }

  /** By default the current request continues, and otherwise the next one that can. */
  #choose(requests: readonly Request[]): Request | undefined {
    const current = this.#current;
    const label = current?.gates[0]?.label ?? '';
    const repeats = this.#labelsInTurn.filter((each) => each === label).length;
    const isPolling = repeats >= (this.#options.usualCounts.get(label) ?? 0) + maxExtraRepeats;
    const defersJob =
      this.#options.defersJobs === true && current?.awaitsJobs === true && !current.hasBegunJob;
    const first = (current?.number ?? 1) - (isPolling || defersJob ? 0 : 1);
    const rotated = [...requests.slice(first), ...requests.slice(0, first)];
    const [usual, ...others] = rotated.filter(({ gates }) => gates.length > 0);
    if (usual?.gates[0] === undefined) return undefined;
    if (defersJob && usual !== current) this.#overtakers.set(current.gates[0]?.statement, usual);
    const { position, statement, isCommit, cause } = usual.gates[0];
    const before = `${usual.number} ${position}`;
    const choice = {
      before,
      position,
      statement,
      isCommit,
      cause,
      from: usual,
      isPreemption: usual === current,
    };
    const [due] = this.#switches;
    // A step that is not in the observed order may be taken at any time.
    const getTurn = ({ gates }: Request): number =>
      Math.max(0, this.#observed.indexOf(gates[0]?.label ?? ''));
    const wanted =
      due === undefined
        ? [usual, ...others].sort((one, other) => getTurn(one) - getTurn(other))[0]
        : others.find(({ number }) => due.before === before && due.request === number);
    if (wanted === usual) {
      for (const { number } of others) this.alternatives.push({ ...choice, request: number });
    } else if (wanted !== undefined) {
      this.#switches.shift();
      for (const gate of usual.gates) this.#overtakers.set(gate.statement, wanted);
      this.madeSwitches.push({ ...choice, request: wanted.number });
    }
    return wanted ?? usual;
  }
}
