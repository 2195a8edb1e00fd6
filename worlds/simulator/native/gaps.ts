import { UnsupportedUse } from '../../../core/unsupported-use.ts';
import type { Simulation } from '../virtual-time.ts';

/** A program that runs for this long after a gap can do without it. */
const survivalNs = 1e9;
const maxOutputLength = 2000;
const shownLines = 8;

/** Many real machines and containers lack these too, so their absence is not the simulator's fault. */
const commonGaps =
  /io_uring|cgroup|hugepage|coredump_filter|selinux|fips_enabled|if_inet6|ipv6_route|version_signature|system\/(?:node|cpu\/cpu\d+\/(?:cpufreq|cache|microcode|tsc))|proc\/\d+(?:\/(?:stat|cmdline))?$|option 56 of level 1$/;

interface Gap {
  readonly what: string;
  /** What an error message about it would contain. */
  readonly symptom: string;
  readonly atNs: number;
}

/**
 * The calls and kernel files that a program has asked for in vain. Most programs fall back to something
 * else. If one fails instead, the simulator may be to blame, and the run must not get a verdict.
 */
export class Gaps {
  readonly #time: Simulation;
  readonly #harmless: Set<string>;
  readonly #note: (message: string) => void;
  readonly #recent = new Map<string, Gap>();
  #suspected: Gap | undefined;
  #output = '';

  constructor(time: Simulation, harmless: Set<string>, note: (message: string) => void) {
    this.#time = time;
    this.#harmless = harmless;
    this.#note = note;
  }

  /** Names a gap that the current call has met. A file is one only if the call cannot find or open it. */
  suspect(what: string, symptom: string): void {
    // IDs differ between the starts of a program.
    this.#suspected = {
      what: what.replaceAll(/\/\d+\/(?!stat$|cmdline$)/g, '/PID/'),
      symptom,
      atNs: this.#time.nowNs(),
    };
  }

  finishCall(lacksFile: boolean): void {
    const gap = this.#suspected;
    this.#suspected = undefined;
    if (gap === undefined || this.#recent.has(gap.what)) return;
    if (!lacksFile && gap.symptom.startsWith('/')) return;
    if (commonGaps.test(gap.what)) this.#harmless.add(gap.what);
    if (!this.#harmless.has(gap.what)) this.#note(`the simulator lacks ${gap.what}`);
    if (this.#recent.size === 0) this.#output = '';
    this.#recent.set(gap.what, gap);
  }

  finishTurn(): void {
    if (this.#recent.size === 0) return;
    for (const { what, atNs } of this.#recent.values()) {
      if (this.#time.nowNs() - atNs < survivalNs) return;
      this.#harmless.add(what);
      this.#recent.delete(what);
    }
  }

  recordOutput(bytes: Uint8Array): void {
    if (this.#recent.size > 0)
      this.#output = (this.#output + Buffer.from(bytes).toString()).slice(-maxOutputLength);
  }

  /** Must be called when a process has failed. Even a harmless gap counts if the last lines mention it. */
  refuseIfToBlame(process: string): void {
    const lines = this.#output.split('\n').filter(Boolean).slice(-shownLines);
    const causes = [...this.#recent.values()].filter(
      ({ what, symptom }) =>
        !this.#harmless.has(what) || lines.some((line) => line.includes(symptom)),
    );
    if (causes.length === 0) return;
    throw new UnsupportedUse(
      `the simulator does not support ${causes.map(({ what }) => what).join(', ')}, which ${process} asked for before it failed; use --world local${lines.map((line) => `\n    ${line}`).join('')}`,
    );
  }
}
