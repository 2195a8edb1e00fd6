// Entry point of the server for an async node: `node main.ts '<HostConfig as JSON>' BUNDLE`.
import { mkdirSync } from 'node:fs';
import { createRequire, setSourceMapsSupport } from 'node:module';
import { join } from 'node:path';
import type { Address } from '../../../core/cluster/cluster.ts';
import { parseConfig } from '../../server/parse-config.ts';
import { runProgram } from '../../server/program.ts';
import { type Bundle, connectionsPort } from '../platform.ts';
import { toAsyncProtocol } from '../to-protocol.ts';
import { startRealRuntime } from './runtime.ts';
import { openSockets } from './sockets.ts';

const [, , argument, file = ''] = process.argv;
const { protocol: name, place } = parseConfig(argument, ['peer', connectionsPort]);
setSourceMapsSupport(true, { nodeModules: true });
const bundle = createRequire(import.meta.url)(file) as Bundle;
const root = join(place.dataDir, 'files');
mkdirSync(root, { recursive: true });
const addresses = Object.entries({ ...place.peers, [place.id]: place.listen }).map(
  ([node, ports]) => [node, ports[connectionsPort] as Address] as const,
);
const sockets = await openSockets(place.id, Object.fromEntries(addresses));
await runProgram(argument, {
  [name]: () =>
    toAsyncProtocol(name, (outputs) => startRealRuntime(bundle, outputs, { sockets, root })),
});
