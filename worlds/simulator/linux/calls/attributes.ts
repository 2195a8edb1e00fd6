// The calls on extended attributes. No file has any, which is the usual case on Linux, so a program
// that only looks for them, as in copying a file, meets no gap. Setting one is a gap.
import { errors } from '../errors.ts';
import type { CallContext, Calls } from './context.ts';
import { getOpen } from './files.ts';
import { atFlags, findInode, workingDirectory } from './paths.ts';

const actions: Readonly<Record<string, (context: CallContext) => number>> = {
  list: () => 0,
  get: () => errors.ENODATA,
  remove: () => errors.ENODATA,
  set({ noteGap }) {
    noteGap('extended attributes', 'not supported');
    return errors.EOPNOTSUPP;
  },
};

/** By the prefix of a call's name, how it finds the file of its first argument, or fails. */
const lookups: Readonly<Record<string, (context: CallContext, file: number) => unknown>> = {
  '': (context, path) => findInode(context, workingDirectory, path),
  l: (context, path) => findInode(context, workingDirectory, path, atFlags.noFollow),
  f: (context, fd) => getOpen(context, fd),
};

export const attributeCalls: Calls = Object.fromEntries(
  Object.entries(lookups).flatMap(([prefix, lookUp]) =>
    Object.entries(actions).map(([verb, act]): [string, Calls[string]] => [
      `${prefix}${verb}xattr`,
      (context, [file]) => {
        lookUp(context, file);
        return act(context);
      },
    ]),
  ),
);
