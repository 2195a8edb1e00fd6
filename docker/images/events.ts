/** One event of a build or pull stream. */
export interface EngineEvent {
  readonly stream?: string;
  readonly status?: string;
  readonly id?: string;
  readonly error?: string;
  readonly errorDetail?: { readonly message?: string };
}

/** The number of output lines that an error quotes. */
const quotedLines = 15;

/**
 * Collects the events of a build or pull. A failed one still ends its stream normally and signals
 * failure only with an `error` event, so the caller must check `failure()` at the end.
 */
export function createTranscript() {
  const lines: string[] = [];
  let failure: string | undefined;
  return {
    add(event: EngineEvent): void {
      failure ??= event.errorDetail?.message ?? event.error;
      const text = event.stream ?? event.status ?? '';
      lines.push(...text.split(/\r?\n/).filter((line) => line.trim() !== ''));
      lines.splice(0, Math.max(0, lines.length - quotedLines));
    },
    /** Returns the error with the preceding output, or undefined if there was none. */
    failure(): string | undefined {
      if (failure === undefined) return undefined;
      return [failure.trim(), ...lines.map((line) => `  | ${line}`)].join('\n');
    },
  };
}

/** Reports one line of progress to the user. The display shows that the work continues. */
export type Report = (message: string) => void;
