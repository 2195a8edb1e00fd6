import type { Artifact, Reporter } from '../core/run/reporter.ts';
import type { Run } from '../core/run/run.ts';
import { withNodeNames } from './node-names.ts';

export interface Rendering {
  readonly artifacts: readonly Artifact[];
  readonly failures: readonly { readonly reporter: string; readonly error: unknown }[];
}

/** Renders a run with each reporter. A reporter that throws does not affect the others. */
export async function renderAll(run: Run, reporters: Iterable<Reporter>): Promise<Rendering> {
  const failures: { reporter: string; error: unknown }[] = [];
  const named = withNodeNames(run);
  const rendered = Array.from(reporters, async (reporter) => {
    try {
      return await reporter.render(named);
    } catch (error) {
      failures.push({ reporter: reporter.name, error });
      return [];
    }
  });
  return { artifacts: (await Promise.all(rendered)).flat(), failures };
}
