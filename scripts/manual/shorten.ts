import { splitArguments } from './blocks.ts';

const shortFlags: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  run: { time: '1s' },
  campaign: { time: '1s', seeds: '1..2', workers: '1' },
  bench: { time: '1s', rounds: '1', concurrency: '4' },
  replay: { times: '1', budget: '1' },
  shrink: { budget: '1' },
};

/** Makes a test of seconds out of a command that a user would run for minutes or hours. */
export function shorten(line: string): string {
  const [command = ''] = splitArguments(line) ?? [];
  // A gate needs a confidence interval.
  const flags = { ...shortFlags[command], ...(line.includes(' --fail-on ') && { rounds: '3' }) };
  return Object.entries(flags).reduce(
    (text, [name, value]) =>
      `${text.replace(new RegExp(` --${name} \\S+`), '')} --${name} ${value}`,
    line,
  );
}
