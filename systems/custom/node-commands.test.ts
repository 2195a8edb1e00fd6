import { expect, it } from 'vitest';
import { execa } from 'execa';
import { defineSystem, http } from '../../index.ts';
import { applyCommands } from './node-commands.ts';
import type { StartingNode } from './peer.ts';

it('the input of a node never ends, and its command sees no arguments', async () => {
  // A read that does not block fails with EAGAIN on an open pipe, and returns 0 at the end.
  const probe = `perl -MFcntl -e 'fcntl STDIN, F_SETFL, O_NONBLOCK; print sysread(STDIN, $_, 1) // "open"'`;
  const { command } = applyCommands(
    defineSystem({
      name: 'console',
      commands: [`${probe}; echo " $#"`],
      nodePorts: [18_001],
      client: http({ read: 'GET /{key}', write: 'PUT /{key} {value}' }),
    }),
  );
  if (typeof command !== 'function') throw new Error('expected a function');
  const [file = '', ...args] = command({ index: 0, dataDir: '/data' } as StartingNode);
  expect((await execa(file, args, { stdin: 'ignore' })).stdout).toBe('open 0');
});
