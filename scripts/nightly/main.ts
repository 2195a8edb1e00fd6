import { models } from '../../checkers/models/index.ts';
import {
  compareSeed,
  describeDisagreement,
  describeEvents,
} from '../../checkers/testing/agreement.ts';
import { compareLongHistories } from '../../checkers/testing/mutated-agreement.ts';
import { transactionComparisons } from '../../checkers/transactions/testing/agreement.ts';
import { assertKnown } from '../../core/options/nearest.ts';
import { print } from '../perf/print.ts';
import { readScriptFlags } from '../perf/script-flags.ts';

const usage = `Usage: npm run nightly -- [flags]

Compares every algorithm with exhaustive search and, on longer histories, with each other, for much longer than the
tests do. Exits with code 1 and the smallest history on which the algorithms disagree.
  --models LIST   models and checkers of transactions, such as stack,set; default all
  --count N       small histories for each; default 100000
  --seed N        the first seed; default the time
`;

const names: readonly string[] = [...Object.keys(models), ...Object.keys(transactionComparisons)];

/** The number of longer histories for each model and mutation, as a share of the small ones. */
const longRatio = 1 / 1000;

const defaults = { models: names.join(), count: 100_000, seed: Math.floor(Date.now() / 1000) };
const { count, seed, ...flags } = readScriptFlags(usage, defaults, ['count']);
const selected = flags.models.split(',');
assertKnown(selected, names, 'a model');

print(`${count} small histories for each of ${selected.length} models, from seed ${seed}`);
for (const name of selected) {
  const found =
    name in transactionComparisons
      ? disagreementOnTransactions(name)
      : (disagreementOnSmall(name) ?? disagreementOnLong(name));
  if (found === null) continue;
  print(`\nDISAGREEMENT: ${found}`);
  print(`reproduce: npm run nightly -- --models ${name} --seed ${seed} --count ${count}`);
  process.exitCode = 1;
  break;
}

function disagreementOnTransactions(name: string): string | null {
  const compare = transactionComparisons[name];
  if (compare === undefined) throw new Error(`expected a comparison, got ${name}`);
  const answers = new Map<string, number>();
  for (let at = 0; at < count; at++) {
    const { events, answer, wrong } = compare(seed + at);
    if (wrong !== null) return `${name}, seed ${seed + at}: ${wrong}\n${describeEvents(events)}`;
    answers.set(answer, (answers.get(answer) ?? 0) + 1);
  }
  const counts = [...answers].map(([answer, times]) => `${answer} ${times}`).join(', ');
  print(`${name.padEnd(16)} ${count} agree with all orders (${counts})`);
  return null;
}

function disagreementOnSmall(model: string): string | null {
  const startMs = Date.now();
  let valid = 0;
  let monitored = 0;
  for (let at = 0; at < count; at++) {
    const comparison = compareSeed(model, seed + at);
    if (comparison.wrong.length > 0) return describeDisagreement(comparison);
    if (comparison.linearizable) valid++;
    if (comparison.monitored) monitored++;
    if (process.stderr.isTTY && at % 1000 === 0) process.stderr.write(`\r${model} ${at} `);
  }
  const share = (part: number): string => `${Math.round((100 * part) / count)} %`;
  const seconds = ((Date.now() - startMs) / 1000).toFixed(1);
  print(
    `\r${model.padEnd(16)} ${count} agree with exhaustive search in ${seconds} s ` +
      `(${share(valid)} valid, ${share(monitored)} by a monitor)`,
  );
  return null;
}

function disagreementOnLong(model: string): string | null {
  const longs = Math.ceil(count * longRatio);
  let compared = 0;
  let unknown = 0;
  for (let at = 0; at < longs; at++) {
    for (const { change, events, found, agree } of compareLongHistories(model, seed + at)) {
      compared++;
      if (found.includes('unknown')) unknown++;
      if (agree) continue;
      return `${model}, seed ${seed + at}, change: ${change}; found ${found.join(', ')}\n${describeEvents(events)}`;
    }
  }
  print(
    `${' '.repeat(16)} ${compared} long ones agree among themselves (${unknown} not all decided)`,
  );
  return null;
}
