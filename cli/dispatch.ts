// Finds and runs a command with oclif.
import { Config, type Interfaces, run, settings } from '@oclif/core';
import { delayJitOptimization } from '../api/compile-late.ts';
import { lookUp } from '../core/lookup.ts';
import { readPackageJson, packageRoot } from '../api/package-root.ts';
import { entryPath } from '../core/entry-point.ts';

/** Parses a command line and runs its command. */
export async function dispatch(argv: readonly string[]): Promise<void> {
  if (argv[0] === 'check' && !argv.includes('--help')) await runCheck(argv.slice(1));
  else await runAnyCommand(argv);
}

/** Loads only `dtest check`, because most checks take less time than loading the other commands. */
async function runCheck(argv: readonly string[]): Promise<void> {
  const { default: Check } = await import('./check/command.ts');
  Check.id = 'check';
  await Check.run([...argv], await loadConfig({}));
}

async function runAnyCommand(argv: readonly string[]): Promise<void> {
  const target = `./${entryPath('cli/commands.ts')}`;
  const config = await loadConfig({
    commands: { strategy: 'explicit', target, identifier: 'commands' },
    helpClass: { target, identifier: 'GroupedHelp' },
  });
  assertKnownCommand(argv[0], config);
  delayJitOptimization();
  await run([...argv], config);
}

async function loadConfig(
  discovery: Pick<Interfaces.OclifConfiguration, 'commands' | 'helpClass'>,
): Promise<Config> {
  settings.enableAutoTranspile = false;
  const config = new Config({
    root: packageRoot,
    ignoreManifest: true,
    pjson: {
      ...readPackageJson(),
      oclif: { bin: 'dtest', dirname: 'dtest', topicSeparator: ' ', ...discovery },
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
