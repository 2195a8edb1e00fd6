// Finds and runs a command with oclif.
import { Config, run, settings } from '@oclif/core';
import { lookUp } from '../core/collections/lookup.ts';
import { readPackageJson, packageRoot } from '../core/host/package-root.ts';
import { entryPath } from '../core/entry-point.ts';

/** Parses a command line and runs its command. */
export async function dispatch(argv: readonly string[]): Promise<void> {
  const config = await loadConfig();
  assertKnownCommand(argv[0], config);
  await run([...argv], config);
}

async function loadConfig(): Promise<Config> {
  const target = `./${entryPath('cli/commands.ts')}`;
  settings.enableAutoTranspile = false;
  const config = new Config({
    root: packageRoot,
    ignoreManifest: true,
    pjson: {
      ...readPackageJson(),
      oclif: {
        bin: 'dtest',
        dirname: 'dtest',
        topicSeparator: ' ',
        commands: { strategy: 'explicit', target, identifier: 'commands' },
        helpClass: { target, identifier: 'GroupedHelp' },
      },
    },
  });
  await config.load();
  return config;
}

/** Unlike oclif, lists the commands and suggests the nearest one. */
function assertKnownCommand(word: string | undefined, config: Config): void {
  if (word === undefined || word.startsWith('-')) return;
  lookUp('command', Object.fromEntries(config.commandIDs.map((id) => [id, id])), word);
}
