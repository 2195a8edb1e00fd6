import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Reads a page by its path from the root of the repository. */
export function readPage(path: string): string {
  return readFileSync(join(import.meta.dirname, '../..', path), 'utf8');
}

/** Returns the commands that a page prints after a prompt, without their comments. */
export function listCommands(path: string): string[] {
  return (readPage(path).match(/(?<=^\$ ).*/gm) ?? []).map((line) => line.replace(/ +# .*/, ''));
}

/** Names the commands of the README, and throws if it has one that no test runs. */
export function readReadmeCommands() {
  const commands = listCommands('README.md');
  const take = (start: string): string => {
    const index = commands.findIndex((command) => command.startsWith(start));
    if (index < 0) throw new Error(`expected a command "${start} …" in README.md, got none`);
    return commands.splice(index, 1).join();
  };
  const named = {
    firstRun: take('npx dtest run'),
    campaign: take('dtest campaign'),
    run: take('dtest run register'),
    gate: take('dtest run register --reads'),
    keepRun: take('cp'),
    bench: take('dtest bench'),
    replay: take('dtest replay'),
    confirmFix: take('dtest replay'),
    tryOwnSystem: take('dtest try'),
    ownSystem: take('dtest run --system'),
    database: take('dtest run bank'),
  };
  // CI itself consists of these two.
  const untested = commands.filter((command) => !['npm ci', 'npm test'].includes(command));
  if (untested.length > 0)
    throw new Error(
      `expected a test of "${untested[0]}" in README.md; add it to cli/testing/journeys.ts`,
    );
  return named;
}
