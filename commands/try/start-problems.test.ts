import { expect, it } from 'vitest';
import { ExitedAtStart } from '../../core/cluster/incarnation.ts';
import { adviseOnStartError } from './start-problems.ts';

it.each([
  [1, 'failed to join 127.0.0.1:7001', 'does not know the cause'],
  [1, 'bind: address already in use', 'a port is in use'],
  [127, 'bash: ./kv: No such file or directory', 'installed or built'],
])('explains an exit with code %i and "%s"', (code, log, advice) => {
  const message = `expected n2 to start, but it exited with code ${code}; its log:\n${log}`;
  expect(adviseOnStartError(new ExitedAtStart(message, code))).toContain(advice);
});
