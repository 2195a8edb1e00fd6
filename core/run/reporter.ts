import type { Run } from './run.ts';

/** A file to be written to the run's directory. */
export interface Artifact {
  /** Relative to the run's directory, with forward slashes. */
  readonly path: string;
  readonly content: string | Uint8Array;
}

/** Renders a run into files. It is pure: the caller writes them. */
export interface Reporter {
  readonly name: string;
  /** One sentence for `dtest list`. */
  readonly summary: string;
  render(run: Run): Promise<readonly Artifact[]> | readonly Artifact[];
}
