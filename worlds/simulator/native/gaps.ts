import type { SimulatorLimits } from '../../../core/simulation/simulator-limits.ts';
import { UnsupportedUse } from '../../../core/simulation/unsupported-use.ts';

const maxOutputLength = 2000;
const examinedLines = 8;

/** Many real machines and containers lack these too, so their absence is not the simulator's fault. */
const commonGaps =
  /io_uring|cgroup|hugepage|coredump_filter|selinux|fips_enabled|if_inet6|ipv6_route|version_signature|system\/(?:node|cpu\/cpu\d+\/(?:cpufreq|cache|microcode|tsc))|proc\/\d+(?:\/(?:stat|cmdline))?$|option 56 of level 1$/;

/** Collects what the programs of one cluster have asked for in vain. The run's verdict decides what that means. */
export class Limits {
  readonly #endRun: ((reason: string) => void) | undefined;
  readonly #gaps = new Map<string, Set<string>>();
  #refusal: string | undefined;

  /** Without `endRun`, there is no verdict to give, and a refusal is an error. */
  constructor(endRun?: (reason: string) => void) {
    this.#endRun = endRun;
  }

  getGaps(hostname: string): Set<string> {
    const gaps = this.#gaps.get(hostname) ?? new Set();
    this.#gaps.set(hostname, gaps);
    return gaps;
  }

  refuse(reason: string): void {
    if (this.#endRun === undefined) throw new UnsupportedUse(reason);
    this.#refusal ??= reason;
    this.#endRun(reason);
  }

  hasRefused(): boolean {
    return this.#refusal !== undefined;
  }

  toFacts(): SimulatorLimits {
    const gaps = [...this.#gaps]
      .filter(([, { size }]) => size > 0)
      .map(([hostname, names]) => [hostname, [...names]] as const);
    return {
      ...(this.#refusal !== undefined && { simulatorRefusal: this.#refusal }),
      ...(gaps.length > 0 && { simulatorGaps: Object.fromEntries(gaps) }),
    };
  }
}

/**
 * Finds the calls and kernel files that one program asks for in vain. Most programs fall back to something
 * else, but no length of time proves that, so a gap counts for the rest of the run.
 */
export class Gaps {
  readonly #counted: Set<string>;
  readonly #note: (message: string) => void;
  /** For each common gap, what an error message about it would contain. */
  readonly #symptoms = new Map<string, string>();
  #suspected: Readonly<Record<'what' | 'symptom', string>> | undefined;
  #output = '';

  constructor(counted: Set<string>, note: (message: string) => void) {
    this.#counted = counted;
    this.#note = note;
  }

  /** Names a gap that the current call has met. A file is one only if the call cannot find or open it. */
  suspect(what: string, symptom: string): void {
    this.#suspected = { what, symptom };
  }

  finishCall(lacksFile: boolean): void {
    const gap = this.#suspected;
    this.#suspected = undefined;
    if (gap === undefined || (!lacksFile && gap.symptom.startsWith('/'))) return;
    // IDs differ between the starts of a program.
    const what = gap.what.replaceAll(/\/\d+\/(?!stat$|cmdline$)/g, '/PID/');
    if (commonGaps.test(what)) this.#symptoms.set(what, gap.symptom);
    else this.#count(what);
  }

  recordOutput(bytes: Uint8Array): void {
    if (this.#symptoms.size > 0)
      this.#output = (this.#output + Buffer.from(bytes).toString()).slice(-maxOutputLength);
  }

  /** Must be called when a process has failed, and returns the gaps so far. A common one counts if the last lines mention it. */
  noteFailure(): string[] {
    const lines = this.#output.split('\n').filter(Boolean).slice(-examinedLines);
    for (const [what, symptom] of this.#symptoms)
      if (lines.some((line) => line.includes(symptom))) this.#count(what);
    return [...this.#counted];
  }

  #count(what: string): void {
    if (!this.#counted.has(what)) this.#note(`the simulator lacks ${what}`);
    this.#counted.add(what);
  }
}
