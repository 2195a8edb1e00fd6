import type { Reporter } from '../core/run/reporter.ts';
import { createRunDocument } from './run-document.ts';
import { formatMarkdown } from './document/markdown.ts';

/** Renders `summary.md`, for CI job summaries and pull request comments. */
export const markdown: Reporter = {
  name: 'markdown',
  summary: 'summary.md: a short summary for CI job summaries and pull request comments',
  render: (run) => [{ path: 'summary.md', content: formatMarkdown(createRunDocument(run)) }],
};
