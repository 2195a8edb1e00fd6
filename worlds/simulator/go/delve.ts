import { join } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import { hasHost } from '../../../core/host/host-exchange.ts';
import { runGo } from '../../../core/host/go-command.ts';
import type { GoPackage } from '../../../core/system/system.ts';
import type { Debugger } from '../trace.ts';
import { overwriteInside } from '../../../core/host/files.ts';

/** Where the source of a program is. */
export interface GoSources {
  readonly source: GoPackage;
  readonly root: string;
}

/** Prints the name that `-trimpath` gives each module's directory, and that directory. */
const moduleFormat = '{{with .Module}}{{.Path}}{{with .Version}}@{{.}}{{end}}\t{{.Dir}}{{end}}';

/** Writes the commands that show Delve the source into a directory, and returns its command line. */
export function prepareDelve(
  { source, root }: GoSources,
  pid: number,
  directory: string,
): Debugger {
  if (hasHost()) {
    throw new UsageError(
      'expected Go and Delve for --debug, but the container that dtest starts on a Mac has neither; run dtest in a Linux container that has both',
    );
  }
  const modules = new Set(
    runGo('list', source, { flags: ['-deps', '-f', moduleFormat] }).split('\n'),
  );
  // The first rule that matches counts, so a nested module must precede its parent.
  const rules = [...modules]
    .filter(Boolean)
    .sort()
    .reverse()
    .map((line) => line.split('\t'));
  const commands = [...rules, ['', join(root, 'src')]].map(
    (rule) => `config substitute-path ${rule.map((path) => JSON.stringify(path)).join(' ')}\n`,
  );
  const name = 'delve-commands';
  const script = join(directory, name);
  overwriteInside(directory, name, commands.join(''));
  return {
    pid,
    command: ['dlv', 'attach', String(pid), `--init=${script}`, '--allow-non-terminal-interactive'],
    installation: 'go install github.com/go-delve/delve/cmd/dlv@latest',
  };
}
