import { parseArgs } from 'node:util';
import { parseGoals } from './goals/goals.ts';

export const usage = `Usage: npm run bench:checkers -- [what] [how]

What to measure, by default all 20 goals:
  --goals 1,5-9            some of the goals
  --generated              the goals on generated histories alone, which need no other files
  --corpus                 every file of the open corpus, a row each
  --folder DIR             every file of a directory, a row each; formats and models from its
                           manifest.json, else guessed

How:
  --other 'CMD {file}'     another checker, in alternation; {model}, {failed-cas} and {passes} are
                           filled in too. docs/appendix/checker-speed.md says what it must print
  --porcupine DIR          a checkout of Porcupine: goals 1 to 4 then use all of its test data
  --corpus-folder DIR      the open corpus; default $DTEST_CORPUS
  --histories DIR          keep generated files there and use them again
  --runs N                 measurements per row, of which the median is reported; default 5, and 1 for rows
                           that take over 8 s
  --threads N              worker threads of the checker; default 0
  --max-steps N            steps of search before unknown; default the checker's own
  --timeout SECONDS        for each process; default 300
  --json                   print JSON instead of the table
`;

export interface Arguments {
  readonly what: Selection;
  readonly other: string | null;
  readonly porcupine: string | null;
  readonly corpusFolder: string | null;
  readonly histories: string | null;
  readonly runs: number;
  readonly threads: number;
  readonly maxSteps: number | null;
  readonly timeoutMs: number;
  readonly json: boolean;
}

export type Selection =
  | { readonly kind: 'goals'; readonly goals: readonly number[] | null }
  | { readonly kind: 'corpus' }
  | { readonly kind: 'folder'; readonly folder: string };

const generatedGoals = '5-18,20';

const options = {
  goals: { type: 'string' },
  generated: { type: 'boolean' },
  corpus: { type: 'boolean' },
  folder: { type: 'string' },
  other: { type: 'string' },
  porcupine: { type: 'string' },
  'corpus-folder': { type: 'string' },
  histories: { type: 'string' },
  runs: { type: 'string' },
  threads: { type: 'string' },
  'max-steps': { type: 'string' },
  timeout: { type: 'string' },
  json: { type: 'boolean' },
  help: { type: 'boolean' },
} as const;

/** Parses the command line. Returns null for `--help`, and throws on an invalid argument. */
export function parseArguments(args: readonly string[]): Arguments | null {
  const { values } = parseArgs({ args: [...args], options, strict: true });
  if (values.help === true) return null;
  const chosen = [values.goals, values.generated, values.corpus, values.folder];
  if (chosen.filter((each) => each !== undefined).length > 1) {
    throw new Error('expected one of --goals, --generated, --corpus and --folder, got several');
  }
  return {
    what: parseSelection(values),
    other: values.other ?? null,
    porcupine: values.porcupine ?? null,
    corpusFolder: values['corpus-folder'] ?? null,
    histories: values.histories ?? null,
    runs: parseInteger('--runs', values.runs, 5, 1),
    threads: parseInteger('--threads', values.threads, 0, 0),
    maxSteps:
      values['max-steps'] === undefined
        ? null
        : parseInteger('--max-steps', values['max-steps'], 0, 1),
    timeoutMs: parseInteger('--timeout', values.timeout, 300, 1) * 1_000,
    json: values.json ?? false,
  };
}

function parseSelection(values: {
  readonly goals?: string;
  readonly generated?: boolean;
  readonly corpus?: boolean;
  readonly folder?: string;
}): Selection {
  if (values.folder !== undefined) return { kind: 'folder', folder: values.folder };
  if (values.corpus === true) return { kind: 'corpus' };
  const goals = values.generated === true ? generatedGoals : values.goals;
  return { kind: 'goals', goals: goals === undefined ? null : parseGoals(goals) };
}

function parseInteger(
  flag: string,
  text: string | undefined,
  defaultValue: number,
  min: number,
): number {
  if (text === undefined) return defaultValue;
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= min) return value;
  throw new Error(`expected ${flag} as an integer of at least ${min}, got ${text}`);
}
