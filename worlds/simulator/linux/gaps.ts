import { errors } from './errors.ts';

const maxOutputLength = 2000;
const examinedLines = 8;

/** Many real machines and containers lack these too, so their absence is not the simulator's fault. */
const commonGaps =
  /io_uring|pidfd_open|openat2|statx|cgroup|hugepage|coredump_filter|selinux|fips_enabled|if_inet6|ipv6_route|version_signature|system\/(?:node|cpu\/cpu\d+\/(?:cpufreq|cache|microcode|tsc))|proc\/\d+(?:\/(?:stat|cmdline))?$|option 56 of level 1$/;

/**
 * Finds the calls and kernel files that one program asks for in vain, in any guest. Most programs fall
 * back to something else, and the run's verdict decides whether a gap matters.
 */
export class Gaps {
  readonly #report: (what: string) => void;
  /** For each common gap, what an error message about it would contain. */
  readonly #symptoms = new Map<string, string>();
  #suspected: Readonly<Record<'what' | 'symptom', string>> | undefined;
  #output = '';

  constructor(report: (what: string) => void = () => undefined) {
    this.#report = report;
  }

  /** Names a gap that the current call has met. A file is one only if the call cannot find or open it. */
  suspect(what: string, symptom: string): void {
    this.#suspected = { what, symptom };
  }

  finishCall(result: unknown): void {
    const lacksFile = result === errors.ENOENT || result === errors.EACCES;
    const gap = this.#suspected;
    this.#suspected = undefined;
    if (gap === undefined || (!lacksFile && gap.symptom.startsWith('/'))) return;
    // IDs differ between the starts of a program.
    const what = gap.what.replaceAll(/\/\d+\/(?!stat$|cmdline$)/g, '/PID/');
    if (commonGaps.test(what)) this.#symptoms.set(what, gap.symptom);
    else this.#report(what);
  }

  recordOutput(bytes: Uint8Array): void {
    if (this.#symptoms.size > 0)
      this.#output = (this.#output + Buffer.from(bytes).toString()).slice(-maxOutputLength);
  }

  /** Must be called when a process has failed. A common gap counts if the last lines mention it. */
  noteFailure(): void {
    const lines = this.#output.split('\n').filter(Boolean).slice(-examinedLines);
    for (const [what, symptom] of this.#symptoms)
      if (lines.some((line) => line.toLowerCase().includes(symptom.toLowerCase())))
        this.#report(what);
  }
}
