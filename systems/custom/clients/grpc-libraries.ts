import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { canLoad } from '../../databases/library.ts';

/**
 * The parts of the gRPC libraries that the client uses. They are loaded from the user's project.
 */
export interface Libraries {
  readonly grpc: {
    readonly credentials: {
      createInsecure(): unknown;
      createSsl(ca?: Buffer, key?: Buffer, cert?: Buffer, verification?: object): unknown;
    };
    readonly Metadata: new () => { set(name: string, value: string): void };
    loadPackageDefinition(definition: unknown): Readonly<Record<string, unknown>>;
  };
  readonly loader: { loadSync(path: string, options: object): unknown };
}

const names = ['@grpc/grpc-js', '@grpc/proto-loader'];

/** Loads the gRPC libraries from the user's project. Throws if any is missing. */
export function loadLibraries(directory: string): Libraries {
  const missing = findMissingLibraries(directory);
  if (missing.length > 0) {
    throw new Error(
      `expected ${names.join(' and ')} in your project, for a gRPC client; npm install --save-dev ${missing.join(' ')}`,
    );
  }
  const load = createLoader(directory);
  return {
    grpc: load('@grpc/grpc-js') as Libraries['grpc'],
    loader: load('@grpc/proto-loader') as Libraries['loader'],
  };
}

/** Lists the gRPC libraries that are not installed in the user's project. */
export function findMissingLibraries(directory: string): readonly string[] {
  const load = createLoader(directory);
  return names.filter((name) => !canLoad(load, name));
}

function createLoader(directory: string): NodeJS.Require {
  return createRequire(resolve(directory, 'package.json'));
}
