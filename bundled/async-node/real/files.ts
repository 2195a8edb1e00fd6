// oxlint-disable-next-line eslint-js/no-restricted-syntax -- These are the files of a node, and not of the harness.
import fs from 'node:fs';
import { join, posix } from 'node:path';
import type { NodeFiles } from '../env.ts';
import {
  type Platform,
  type SyncFiles,
  descriptorFunctions,
  findCreatedPrefix,
} from '../platform.ts';
import { refuseOtherMembers } from '../program/refusals.ts';

type FileFunction = (...args: unknown[]) => unknown;

/** The compiler checks that the list is complete. */
const pathArguments: Readonly<Record<keyof NodeFiles, number>> = {
  open: 1,
  readFile: 1,
  writeFile: 1,
  appendFile: 1,
  truncate: 1,
  rename: 2,
  unlink: 1,
  mkdir: 1,
  readdir: 1,
  stat: 1,
  access: 1,
};

/** Returns the real functions, with every path below `root`. Results and errors have the node's own paths. */
export function openRealFiles(
  root: string,
  refuse: Platform['refuse'],
): Pick<Platform, 'fs' | 'syncFs'> {
  const place = (path: string): string => join(root, posix.resolve('/', path));
  const promises: Record<string, FileFunction> = {};
  const syncFs: Record<string, unknown> = {
    ...Object.fromEntries(descriptorFunctions.map((name) => [name, fs[name]])),
    existsSync: (path: unknown) => typeof path === 'string' && fs.existsSync(place(path)),
  };
  for (const [name, paths] of Object.entries(pathArguments) as [keyof NodeFiles, number][]) {
    const placeAll = (args: unknown[]): unknown[] =>
      args.map((each, at) =>
        at < paths && typeof each !== 'number' ? place(each as string) : each,
      );
    const restore = (result: unknown, [path]: unknown[]): unknown =>
      name === 'mkdir' && typeof result === 'string'
        ? findCreatedPrefix(path as string, result, place)
        : result;
    promises[name] = async (...args) => {
      try {
        return restore(await (fs.promises[name] as FileFunction)(...placeAll(args)), args);
      } catch (error) {
        throw restorePaths(error as Error, args);
      }
    };
    syncFs[`${name}Sync`] = (...args: unknown[]) => {
      try {
        return restore((fs[`${name}Sync`] as FileFunction)(...placeAll(args)), args);
      } catch (error) {
        throw restorePaths(error as Error, args);
      }
    };
  }
  return {
    fs: refuseOtherMembers(promises, 'fs.promises', refuse) as unknown as NodeFiles,
    syncFs: syncFs as SyncFiles,
  };
}

function restorePaths(error: Error & { path?: string; dest?: string }, args: unknown[]): Error {
  for (const [at, field] of (['path', 'dest'] as const).entries()) {
    const placed = error[field];
    if (placed === undefined) continue;
    const given = args[at] as string;
    error[field] = given;
    error.message = error.message.replace(placed, () => given);
  }
  return error;
}
