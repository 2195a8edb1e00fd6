import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { isInstalled } from '../../../core/testing/programs.ts';
import { databaseFindings } from '../../../systems/databases/findings/index.ts';
import { runTrial } from './try.ts';

/** These findings must reproduce even on a busy machine. `npm run findings` runs all of them. */
const some = [
  { name: 'postgresql-lost-updates', side: 'bug', isHere: existsSync('/usr/lib/postgresql') },
  { name: 'postgresql-cached-sequence', side: 'bug', isHere: existsSync('/usr/lib/postgresql') },
  { name: 'postgresql-write-skew', side: 'cure', isHere: existsSync('/usr/lib/postgresql') },
  { name: 'mariadb-lost-updates', side: 'bug', isHere: isInstalled('mariadbd') },
  { name: 'redis-forgets-on-restart', side: 'bug', isHere: isInstalled('redis-server') },
  { name: 'valkey-failover-loses-writes', side: 'bug', isHere: isInstalled('valkey-server') },
  {
    name: 'zookeeper-reads-are-stale',
    side: 'cure',
    isHere: existsSync('/usr/share/java/zookeeper.jar'),
  },
] as const;

it.concurrent.for(some)('$name, with its $side', async ({ name, side, isHere }, { skip }) => {
  skip(!isHere);
  const finding = databaseFindings.find((each) => each.name === name)!;
  const expected = side === 'bug' ? 'invalid' : 'valid';
  const { valid, reason, excerpt } = await runTrial(
    `${finding.run} ${side === 'bug' ? finding.trigger : finding.cure}`,
    expected,
  );
  expect(valid, reason).toBe(expected);
  expect(excerpt.length > 0).toBe(side === 'bug');
  expect(excerpt.join('\n')).not.toContain('undefined');
});
