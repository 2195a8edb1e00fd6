import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { packageRoot } from '../../../../api/package-root.ts';
import { rngOf } from '../../../../core/rng.ts';
import { type BugSearch, listSearches, withDefaultArguments } from '../../../bugs/search.ts';
import { describeMachine } from '../../machine.ts';
import { print } from '../../print.ts';
import { readScriptFlags } from '../../script-flags.ts';
import { median } from '../../statistics.ts';
import { type RunRequest, openCheckout } from './checkout.ts';
import { measureDetectionMs, measureEventRates } from './measurements.ts';

const usage = `Usage: npm run bench:sim:compare -- --baseline DIR [flags]

Compares this checkout with another, in alternating runs: simulated events per CPU second, and the CPU time in
which a default campaign detects a planted bug.
  --baseline DIR   the other checkout, with its dependencies installed; default this one, which shows the noise
  --seed N         chooses the seeds and the sample of bugs; default random
  --warm-up N      runs before each event rate, until V8 has compiled what they need; default 40
  --runs N         runs for each event rate, or 0 to skip them; default 60
  --bugs N         size of the sample of bugs, or 0 to skip it; default 60
  --seconds N      CPU-seconds for each bug and checkout; default 3
`;

const flags = readScriptFlags(
  usage,
  {
    baseline: packageRoot,
    seed: randomInt(1e6, 1e9),
    'warm-up': 40,
    runs: 60,
    bugs: 60,
    seconds: 3,
  },
  ['seconds'],
);

/** Five Raft nodes, ten clients and about 1,000 operations in a minute. */
const referenceRun: BugSearch = {
  system: 'raft',
  bug: null,
  words: 'register --rate 17 --time 60s --nemesis partition,kill,pause'.split(' '),
};

/** Without a swarm, whose draws differ between versions, both checkouts simulate the same main phase. */
const mixedFlags = '--rate 100 --time 10s --nemesis partition,kill,pause --nemesis-interval 2s';

const catalog = listSearches(/(?:)/u);

/** Each system with the workload of its first bug. */
const mixedRuns = [...Map.groupBy(catalog, ({ system }) => system)].map(
  ([system, [first]]): BugSearch => ({
    system,
    bug: null,
    words: [first?.words[0] ?? '', ...mixedFlags.split(' ')],
  }),
);

using baseline = openCheckout(resolve(flags.baseline));
using current = openCheckout(packageRoot);
const checkouts = [baseline, current];

print(`${describeMachine()}, --seed ${flags.seed}\n`);
await compareEventRates('the reference run', [referenceRun]);
await compareEventRates(`${mixedRuns.length} systems in turn`, mixedRuns);
if (flags.bugs > 0) await compareDetectionTimes();

async function compareEventRates(title: string, searches: readonly BugSearch[]): Promise<void> {
  const { runs, 'warm-up': warmUp } = flags;
  const requests = Array.from({ length: warmUp + runs }, (_, at): RunRequest => ({
    search: searches[at % searches.length] as BugSearch,
    seed: flags.seed + at,
  }));
  await measureEventRates(checkouts, requests.slice(0, warmUp));
  if (runs === 0) return;
  const rates = await measureEventRates(checkouts, requests.slice(warmUp));
  printRatio(`Events per CPU second, ${title}, ${runs} runs`, rates);
}

async function compareDetectionTimes(): Promise<void> {
  const rng = rngOf(flags.seed, 'bugs');
  const sample = rng.shuffle(catalog).slice(0, flags.bugs).map(withDefaultArguments);
  const rows: (readonly number[])[] = [];
  print('\nCPU milliseconds to detection, baseline and current');
  for (const search of sample) {
    // Separate seeds for each bug, or one lucky seed would shorten many searches.
    const limits = { firstSeed: rng.int(1e6, 1e9), maxCpuMs: 1000 * flags.seconds };
    const timesMs = await measureDetectionMs(checkouts, search, limits);
    rows.push(timesMs);
    print(
      `${timesMs.map((ms) => format(ms).padStart(8)).join('')}  ${search.system} ${search.bug}`,
    );
  }
  const columns = checkouts.map((_, at) => rows.map((row) => row[at] ?? Infinity));
  const detected = columns.map((timesMs) => timesMs.filter(Number.isFinite).length);
  printRatio(`\nDetected within ${flags.seconds} s, of ${sample.length} bugs`, detected);
  printRatio('Median CPU milliseconds to detection', columns.map(median));
}

function printRatio(title: string, [before = NaN, now = NaN]: readonly number[]): void {
  const ratio = Number.isFinite(before + now) ? (now / before).toFixed(2) : 'unknown';
  print(`${title}: baseline ${format(before)}, current ${format(now)}, ratio ${ratio}`);
}

function format(value: number): string {
  return Number.isFinite(value) ? Math.round(value).toLocaleString('en') : 'missed';
}
