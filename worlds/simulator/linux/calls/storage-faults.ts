// Reports the calls on a program's data before they take effect, so that a fault can meet them.
import { fromName } from '../abi.ts';
import type { StorageCall } from '../disk/fault-state.ts';
import { fail } from '../errors.ts';
import type { Entry } from '../files/file-system.ts';
import { Directory, type Inode } from '../files/inodes.ts';
import type { CallContext } from './context.ts';

type Call = Pick<StorageCall, 'verb' | 'length' | 'error' | 'isBeginning'>;

/** Another process may free space right after the disk has filled up. */
const oddsOfStayingFull = 2 / 3;

/** Returns whether the call must fail. */
export function decideCall(context: CallContext, inode: Inode, call: Call, name?: string): boolean {
  const { disk } = context.files;
  if (!disk.holds(inode)) return false;
  const directory = inode instanceof Directory && inode.parent !== undefined ? '/' : '';
  const path = fromName(`${inode.getPath()}${directory}${name ?? ''}`);
  if (!disk.faults.decideCall({ ...call, path })) return false;
  if (call.error === 'ENOSPC') disk.faults.fill(context.rng.float() < oddsOfStayingFull);
  return true;
}

/** Reports a change of a name. A new name may need a block of its directory, but a rename over a file needs none. */
export function reportNameChange(
  context: CallContext,
  verb: 'creation of' | 'rename to' | 'removal of',
  { directory, name, inode }: Entry,
): void {
  const error = verb === 'removal of' || inode !== undefined ? undefined : 'ENOSPC';
  if (!decideCall(context, directory, { verb, error }, name)) return;
  context.onFailedCall({ verb, path: fromName(`${directory.getPath()}/${name}`), error: 'ENOSPC' });
  fail('ENOSPC');
}
