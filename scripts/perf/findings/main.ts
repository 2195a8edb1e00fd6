import { chooseWorld } from '../../../plan/worlds/worlds.ts';
import { messageOf } from '../../../core/message-of.ts';
import { readScriptFlags } from '../script-flags.ts';
import { measuredFile, noRuns, readMeasured, addRun, writeMeasured } from './measured.ts';
import { writePages } from './page.ts';
import { type Trial, trials } from './trials.ts';
import { planTrial, runTrial } from './try.ts';

const usage = `Usage: npm run findings -- [flags]

Reproduces the database findings, their mitigations, and the runs that must be valid, until each command has been
counted so often. Then it makes docs/reference/findings.md of the counts. It keeps the history of a
run with an unexpected verdict, and exits with code 1 if a run that should be valid was invalid, or a finding never showed.
  --only PATTERN    repeat some: redis, ^flaw/, ^cure/, ^absent/, ^unshown/, ^soak/
  --tries N         runs of each command, with those counted before; default 10, and 0 only makes the page
  --counts FILE     where the counts are kept; default scripts/perf/findings/measured.json. A new file repeats everything
  --lanes N         runs at the same time; default 1
  --minutes N       begin no run after so long; default 0, no limit
`;

const defaults = { only: '', tries: 10, counts: measuredFile, lanes: 1, minutes: 0 };
const { only, tries, counts, lanes, minutes } = readScriptFlags(usage, defaults, ['lanes']);
const wanted = trials.filter(({ name }) => new RegExp(only).test(name));
const running: string[] = [];

/**
 * Picks the command with the fewest runs, so that counts stay balanced if the script is
 * interrupted.
 */
function nextTrial(): Trial | undefined {
  if (minutes > 0 && performance.now() > minutes * 60_000) return undefined;
  const measured = readMeasured(counts);
  const runsOf = ({ commandLine }: Trial): number =>
    (measured[commandLine]?.runs ?? 0) + running.filter((each) => each === commandLine).length;
  const open = wanted.filter((trial) => runsOf(trial) < tries);
  return open.sort((one, other) => runsOf(one) - runsOf(other))[0];
}

async function runWorker(): Promise<void> {
  for (let trial = nextTrial(); trial !== undefined; trial = nextTrial()) {
    const { name, commandLine, expected } = trial;
    running.push(commandLine);
    const tried = await runTrial(commandLine, expected);
    running.splice(running.indexOf(commandLine), 1);
    const measured = readMeasured(counts);
    const tally = addRun(measured[commandLine] ?? noRuns, tried);
    writeMeasured(counts, { ...measured, [commandLine]: tally });
    const surprise =
      tried.kept === undefined ? '' : `; this one ${tried.valid}, ${tried.kept}: ${tried.reason}`;
    process.stdout.write(
      `${name}: ${expected} ${tally[expected]} of ${tally.runs}, ${tried.seconds} s${surprise}\n`,
    );
  }
}

// A missing Docker daemon must not end the script while other clusters are running.
for (const { name, commandLine } of tries === 0 ? [] : wanted) {
  const { plan, parts } = planTrial(commandLine);
  await chooseWorld(plan.world, parts.system).catch((error: unknown) => {
    process.stderr.write(`${name} cannot run, so leave it out with --only: ${messageOf(error)}\n`);
    process.exit(2);
  });
}
await Promise.all(Array.from({ length: lanes }, runWorker));
const measured = readMeasured(counts);
await writePages(measured);
const isWrong = ({ commandLine, expected, isOpen }: Trial): boolean => {
  if (isOpen === true) return false;
  const { runs, invalid } = measured[commandLine] ?? noRuns;
  return expected === 'valid' ? invalid > 0 : runs > 0 && invalid === 0;
};
// Exit explicitly, because a client library may still have a timer running.
process.exit(wanted.some(isWrong) ? 1 : 0);
