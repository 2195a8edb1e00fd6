// cspell:ignore campaignsummary faultevent historyjsonl opevent resultsjson timelinelog
import { type ResultKind, allKinds, resultKinds } from '../../results/kinds.ts';
import { code, codes, fence, formatTerms, joinPage, toSentence } from './markdown.ts';
import { readMemberComments } from './member-comments.ts';

interface Directory {
  readonly path: string;
  readonly files: Readonly<Record<string, string>>;
}

/** Many modules write these files, so a test compares their names with the source. */
export const directories: Readonly<Record<ResultKind, Directory>> = {
  run: {
    path: 'store/<workload>-<system>/<timestamp>/',
    files: {
      'test.json': 'The plan, the environment, and the command that reproduces the run.',
      'system-file.txt': 'The text of your system file, with its secrets masked.',
      'history.jsonl': '[The history](#historyjsonl).',
      'results.json': '[The verdict and its evidence](#resultsjson).',
      'report.html': 'The self-contained report.',
      'charts/': 'The charts as PNG files.',
      'junit.xml': 'The result for CI.',
      'summary.md': 'The result for a comment on a pull request.',
      'nodes/<id>/node.log': "The end of a node's output.",
      'services/': 'The logs of the Compose services that are not nodes.',
      'client.log': 'The output of a simulated client of functions.',
      'sightings.jsonl': 'The changes of the role, term and leader that each node reported.',
      'timeline.log': '[All events on one clock](#timelinelog), after a violation or a doubt.',
      'explanation.json': 'The steps that led to a violation.',
      'faults.json': 'The fault schedule of a shrunk run, or of a replay that lost a fault.',
      'operations.jsonl': 'The operations of a run that does not generate them, as a shrunk run.',
      'crash.txt': 'The error that aborted the run.',
    },
  },
  bench: {
    path: 'store/bench-<systems>/<timestamp>/',
    files: {
      'bench.json': 'The cells with all their rounds ([schema](../schema/bench.json)).',
      'bench-report.html': 'The report.',
      'rounds.csv':
        'One row for each round, with [its parameters and figures](../benchmarks.md#data-and-charts).',
      'charts/': 'The charts of the report, as PNG and SVG.',
      'rounds/': 'A directory with the history of each round, which `dtest check` opens.',
    },
  },
  campaign: {
    path: 'store/campaign/<timestamp>/',
    files: {
      'campaign.json': 'The seeds and the combinations of values.',
      'results.jsonl': 'The result of each run.',
      'unconfirmed.jsonl': 'Each new failure as it was first seen, before its repetition.',
      'saved.jsonl': 'The directory of each saved run.',
      'summary.json':
        'The verdict and the bugs, as [`CampaignSummary`](api.md#type-campaignsummary).',
      'summary.html': 'The report.',
      'summary.md': 'The result for a comment on a pull request.',
      'cover.out': 'The cover profile of a simulated Go program.',
    },
  },
  exploration: {
    path: 'store/explore-<system>/<timestamp>/',
    files: {
      'exploration.json': 'The cases of each scenario ([schema](../schema/exploration.json)).',
      'report.html': 'The report.',
      'junit.xml': 'One test case for each scenario.',
      'summary.md': 'The result for a comment on a pull request.',
      'nodes/<id>/node.log': "A node's output.",
    },
  },
};

/** Generates docs/reference/files.md. */
export function formatFilesPage(): string {
  const timelineKinds = ['timelineKinds', 'machineEventKinds'].flatMap((name) =>
    readMemberComments('core/run/timeline.ts', name),
  );
  return joinPage('Output files', 'the types of the results and scripts/docs/files-page.ts', [
    'dtest saves each result in a subdirectory of `store/`, or of the directory that `--store` names. `store/latest` links to the newest run or benchmark. After a failed campaign, it links to one of its saved runs.',
    ...allKinds.flatMap(formatDirectory),
    '## history.jsonl',
    'The first line records the plan of the test, and has `"format":"dtest-history"`. Every other line is an [`OpEvent`](api.md#type-opevent) of a client, or a [`FaultEvent`](api.md#type-faultevent):',
    fence('json', [
      '{"index":7,"timeNs":81250000,"process":3,"phase":"ok","op":"cas","key":2,"value":[4,9],"node":"n4"}',
    ]),
    '### Reasons',
    'A completion with the phase `fail` or `info` has one of these as its `reason`. All but `mismatch` count as errors.',
    formatTerms(readMemberComments('core/history/reason.ts', 'reasons')),
    '## timeline.log',
    "Each line has the time since the start of the workload, the node, the kind of event and a description. The system's own data follows after `|`. A run on real processes has only operations, faults, statuses, log lines and the violation.",
    formatTerms(timelineKinds),
    '## results.json',
    '[Its schema](../schema/results.json) has the nested fields. `dtest run --json` prints the same fields, together with the plan and the path of the run.',
    formatTerms(readMemberComments('core/run/run.ts', 'Results')),
  ]);
}

function formatDirectory(kind: ResultKind): string[] {
  const { noun, commands } = resultKinds[kind];
  const { path, files } = directories[kind];
  return [
    `## The directory of ${noun}`,
    `${toSentence(`${noun} is saved in ${code(path)}`)} These commands open it: ${codes([...commands, 'serve'])}.`,
    formatTerms(Object.entries(files)),
  ];
}
