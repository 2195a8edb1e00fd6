import { createRequire, syncBuiltinESMExports } from 'node:module';
import { pathToFileURL } from 'node:url';
import { getCallSites } from 'node:util';
import { discoverInFile, maxFileBytes } from '../../core/secrets/origins.ts';

type Read = (...args: unknown[]) => unknown;

/** For each import in progress, the URLs of the user's own modules. */
const watched = new Set<ReadonlySet<string>>();
let patches: DisposableStack | undefined;

/** Learns the secrets in the files that these modules read, until the result is disposed. The set may grow. */
export function watchReads(moduleUrls: ReadonlySet<string>): Disposable {
  watched.add(moduleUrls);
  patches ??= patchReaders();
  return {
    [Symbol.dispose]() {
      watched.delete(moduleUrls);
      if (watched.size > 0) return;
      patches?.dispose();
      patches = undefined;
    },
  };
}

function patchReaders(): DisposableStack {
  // Unlike the namespace of an import, this object can be changed.
  const fs = createRequire(import.meta.url)('node:fs') as {
    readFileSync: Read;
    readonly promises: { readFile: Read };
  };
  const { readFileSync } = fs;
  const { readFile } = fs.promises;
  fs.readFileSync = (...args) =>
    isUsersCall() ? learn(readFileSync(...args)) : readFileSync(...args);
  fs.promises.readFile = (...args) =>
    isUsersCall() ? Promise.resolve(readFile(...args)).then(learn) : readFile(...args);
  syncBuiltinESMExports();
  const undo = new DisposableStack();
  undo.defer(() => {
    fs.readFileSync = readFileSync;
    fs.promises.readFile = readFile;
    syncBuiltinESMExports();
  });
  return undo;
}

/** Node.js, packages and dtest itself read files too while a module loads. */
function isUsersCall(): boolean {
  const caller = getCallSites(3, { sourceMap: false })[2]?.scriptName ?? '';
  const url = caller.startsWith('/') ? pathToFileURL(caller).href : caller;
  return watched.values().some((urls) => urls.has(url));
}

function learn(content: unknown): unknown {
  const isText = typeof content === 'string' || Buffer.isBuffer(content);
  if (isText && content.length <= maxFileBytes) discoverInFile(content.toString());
  return content;
}
