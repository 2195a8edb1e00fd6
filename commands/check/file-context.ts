import { createCheckSignal } from '../../checkers/work.ts';
import type { CheckProcess } from './check-process.ts';
import type { CheckSettings } from './check-source.ts';
import { alwaysNeedsSubprocess } from './choose-process.ts';
import type { HistorySource, PlainSource } from '../../histories/check/history-source.ts';

/** What all files of one command share. */
export interface Session {
  readonly settings: CheckSettings;
  readonly subprocess: CheckProcess;
  readonly signal: AbortSignal;
}

/** An open file. Its signal also aborts when its time limit runs out. */
export interface FileContext extends Session {
  readonly source: PlainSource;
}

/** Opens a history, and rejects if the signal aborts while it is copied or unpacked. */
export type SourceOpener = (signal: AbortSignal) => Promise<HistorySource>;

/** Disposing of it deletes the temporary copy of the file, if there is one. */
export interface StartedFile extends AsyncDisposable {
  /** Null if `signal` aborted before the file was open. */
  readonly source: PlainSource | null;
  readonly signal: AbortSignal;
  readonly startMs: number;
}

/** Starts the time limit of one file, and opens it. */
export async function startFile(open: SourceOpener, session: Session): Promise<StartedFile> {
  const { settings, subprocess } = session;
  // The time limit is for the file, not for starting Node.js.
  if (alwaysNeedsSubprocess(settings)) await subprocess.start(session.signal);
  const startMs = performance.now();
  const signal = createCheckSignal({ ...settings.budget, signal: session.signal });
  const opened = await open(signal).catch((error: unknown) => {
    if (!signal.aborted) throw error;
    return null;
  });
  return {
    source: opened && { name: opened.name, path: opened.path, bytes: opened.bytes },
    signal,
    startMs,
    [Symbol.asyncDispose]: async () => opened?.[Symbol.asyncDispose](),
  };
}
