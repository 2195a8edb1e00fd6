import { openWal } from '../wal.ts';
import type { OpenWal, WalBug } from './wal-bug.ts';
import { durabilityBugs } from './durability.ts';
import { recoveryBugs } from './recovery.ts';

/** The bugs that the setting `bug` can plant in any node's WAL. */
export const walBugs: readonly WalBug[] = [...durabilityBugs, ...recoveryBugs];

/** Returns the function that opens the WAL, with the planted bug if the settings name one. */
export function selectWalOpener({ bug }: Readonly<Record<string, string>>): OpenWal {
  return walBugs.find(({ name }) => name === bug)?.plant(openWal) ?? openWal;
}
