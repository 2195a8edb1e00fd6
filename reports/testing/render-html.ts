import type { Run } from '../../core/run/run.ts';
import { html } from '../html.ts';

/** Returns the contents of a run's `report.html`. */
export async function renderHtml(run: Run): Promise<string> {
  const [artifact] = await html.render(run);
  return artifact?.content as string;
}
