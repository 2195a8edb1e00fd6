import type { Artifact, Reporter } from '../core/reporter.ts';
import type { Run } from '../core/run.ts';
import { withNodeNames } from './node-names.ts';

export interface Rendering {
  readonly artifacts: readonly Artifact[];
  readonly failures: readonly { readonly reporter: string; readonly error: unknown }[];
}

/** Renders a run with each reporter. A reporter that throws does not affect the others. */
export async function renderAll(run: Run, reporters: Iterable<Reporter>): Promise<Rendering> {
  const artifacts: Artifact[] = [];
  const failures: { reporter: string; error: unknown }[] = [];
  const named = withNodeNames(run);
  for (const reporter of reporters) {
    try {
      artifacts.push(...(await reporter.render(named)));
    } catch (error) {
      failures.push({ reporter: reporter.name, error });
    }
  }
  return { artifacts, failures };
}
