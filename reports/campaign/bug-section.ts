import { plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../../core/visible-text.ts';
import {
  renderCommandLine,
  renderDetails,
  renderNote,
  renderSection,
  renderValue,
} from '../page/elements.ts';
import { summarizeExperiment } from '../explanation/lead.ts';
import { type Cell, type Table, renderHtmlTable } from '../table.ts';
import { type BugSummary, isFailing } from '../../core/run/bug-summary.ts';
import { describeCount, labelBug, listBugCommands, listBugFacts, statusLabels } from './bugs.ts';
import { type GroupContext, savedLink } from './sections.ts';

export interface BugContext extends Pick<GroupContext, 'toRelative'> {
  /** The story that the saved run of a bug tells about it. */
  readonly stories: ReadonlyMap<BugSummary, Markup>;
}

const maxBugs = 100;

/** Renders the bugs of a campaign, each with its story. Returns `null` if there are none. */
export function renderBugSection(bugs: readonly BugSummary[], context: BugContext): Markup | null {
  if (bugs.length === 0) return null;
  const shown = bugs.slice(0, maxBugs);
  const left = bugs.length - maxBugs;
  return renderSection('bugs', 'Bugs', [
    renderNote(
      'Failures that name the same place or rule of the program are one bug. All other wrong results are one entry, and so are all outages. A known bug does not fail the campaign, unless it has become clearly more frequent.',
    ),
    renderHtmlTable(buildBugTable(shown), { layout: ['stacked'] }),
    shown.map((bug, at) => renderBug(bug, at + 1, labelBug(bug, bugs), context)),
    left > 0 && renderNote(`and ${plural(left, 'more bug')}, in summary.json`),
  ]);
}

function buildBugTable(bugs: readonly BugSummary[]): Table<BugSummary> {
  const linkToStory = (bug: BugSummary): Cell => {
    const text = labelBug(bug, bugs);
    return {
      text,
      html: markup`<a href="#bug-${bugs.indexOf(bug) + 1}">${renderValue(text, 300)}</a>`,
    };
  };
  return {
    columns: [
      { title: 'bug', kind: 'text', cell: linkToStory },
      {
        title: 'status',
        kind: 'label',
        cell: (bug) => ({ text: statusLabels[bug.status], ...(isFailing(bug) && { tone: 'bad' }) }),
      },
      { title: 'seen in', kind: 'label', cell: describeCount },
      {
        title: 'cause',
        kind: 'text',
        shown: 'if used',
        cell: ({ experiment }) => (experiment ? summarizeExperiment(experiment) : ''),
      },
    ],
    rows: bugs,
  };
}

function renderBug(
  bug: BugSummary,
  number: number,
  label: string,
  { toRelative, stories }: BugContext,
): Markup {
  const { path = null, bugNumber = 1 } = bug.example ?? {};
  const story = stories.get(bug);
  const { otherExamples = [], ...own } = bug;
  const further = otherExamples.map(
    (each) => markup`<dt>also</dt><dd class="value">seed ${each.seed}: ${clip(each.reason, 1000)}
${each.path === null ? renderCommandLine(each.command) : savedLink(each.path, toRelative?.(each.path), 'invalid', each.bugNumber)}</dd>`,
  );
  const facts = listBugFacts(own).map(
    ([name, text]) => markup`<dt>${name}</dt><dd class="value">${clip(text, 1000)}</dd>`,
  );
  const [first, ...others] = listBugCommands(bug).map(([, text]) => renderCommandLine(text));
  const tone = bug.status === 'fixed' ? 'fixed' : 'unknown';
  return markup`<article id="bug-${number}" class="group ${isFailing(bug) ? 'invalid' : tone}">
<h3><span class="status">${statusLabels[bug.status]}</span> ${renderValue(label, 1000)} <span class="times">${describeCount(bug)}</span></h3>
<dl class="exercised">${facts}${further}</dl>
${first}
${story && (isFailing(bug) ? story : renderDetails('story', story))}
${path !== null && markup`<p class="small">saved: ${savedLink(path, toRelative?.(path), 'invalid', bugNumber)}</p>`}
${others.length > 0 && renderDetails('other commands', others, 'small')}</article>`;
}
