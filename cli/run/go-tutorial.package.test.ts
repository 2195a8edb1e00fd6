// @module-tag gate
import { it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { followPage } from '../../scripts/manual/follow-page.ts';

/** The lost value and the moment of the mistake depend on the version of Go. */
function useOwnValues(line: string, earlierOutput: string): string {
  if (line.startsWith('grep'))
    return line.replaceAll('61', /shrunk[^]*?but\s+write\s+(\d+)/.exec(earlierOutput)![1]!);
  return line.replace(/--debug \S+/, () => /--debug \S+/.exec(earlierOutput)![0]);
}

it.skipIf(!isLinux() || !isInstalled('go') || !isInstalled('dlv'))(
  'the tutorial finds, shrinks, debugs and fixes a lost write in a Go store',
  () => followPage('examples/go-raft/README.md', useOwnValues),
);
