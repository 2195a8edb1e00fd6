import { flushCompileCache } from 'node:module';
import { messageOf } from '../../../core/message-of.ts';
import type { Envelope, ProxyResponses, ProxyRequest, ReplyEnvelope } from './messages.ts';
import { type Mesh, openMesh } from './mesh.ts';

/**
 * The proxy process: `main.ts [keep]`, controlled over Node.js IPC. It is separate from the load
 * generator, so that neither slows down the other. It exits with its parent unless the cluster is
 * kept.
 */
let mesh: Mesh | undefined;

// This process ends with SIGKILL, so the compile cache must be flushed now.
flushCompileCache();
process.on('message', (envelope: Envelope) => void reply(envelope));
process.on('disconnect', () => {
  if (process.argv[2] !== 'keep') process.exit(0);
});

async function reply({ id, request }: Envelope): Promise<void> {
  const envelope: ReplyEnvelope = await answer(request).then(
    (answer) => ({ id, answer }),
    (error: unknown) => ({ id, error: messageOf(error) }),
  );
  if (process.connected) process.send?.(envelope);
}

async function answer(request: ProxyRequest): Promise<ProxyResponses[ProxyRequest['kind']]> {
  if (request.kind === 'open') {
    mesh = await openMesh(request.routes);
    return mesh.dial;
  }
  if (mesh === undefined) throw new Error(`expected \`open\` before \`${request.kind}\``);
  if (request.kind === 'apply') return mesh.apply(request.cut);
  if (request.kind === 'impair') return mesh.impair(request.links);
  if (request.kind === 'distances') return mesh.distances.set(request.roundTrips);
  if (request.kind === 'measure') return mesh.distances.measureMs(request.links);
  if (request.kind === 'hold') {
    mesh.hold.put(request.links);
    return null;
  }
  if (request.kind === 'advance') return mesh.hold.advance(request.releases);
  if (request.kind === 'traffic') return mesh.traffic();
  return mesh.counts;
}
