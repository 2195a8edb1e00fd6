import { createHash } from 'node:crypto';
import { type RequestListener, type Server, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';

/** A registry on loopback that serves one image with one empty layer. */
export interface Registry extends AsyncDisposable {
  /** The reference of its image. */
  readonly reference: string;
}

export interface RegistryOptions {
  /** The delay of its first response, as on a bad network. Default: 0. */
  readonly delayMs?: number;
  /** It is private, and requires this `user:password`. */
  readonly login?: string;
  /** The only architecture of its image. Default: that of this machine. */
  readonly architecture?: string;
}

/** Starts a registry on a free port. */
export async function startRegistry({
  delayMs = 0,
  login,
  architecture = process.arch === 'x64' ? 'amd64' : process.arch,
}: RegistryOptions = {}): Promise<Registry> {
  const respond: RequestListener = (request, response) => {
    if (login !== undefined && request.headers.authorization !== `Basic ${btoa(login)}`) {
      response.writeHead(401, {
        'www-authenticate': 'Basic realm="test"',
        'content-type': 'application/json',
      });
      const errors = [{ code: 'UNAUTHORIZED', message: 'authentication required' }];
      response.end(JSON.stringify({ errors }));
      return;
    }
    const found = documents(architecture).get(request.url ?? '');
    response.writeHead(found === undefined ? 404 : 200, {
      'content-type': found?.type ?? 'text/plain',
      'content-length': found?.content.length ?? 0,
      'docker-content-digest': found?.digest ?? '',
    });
    response.end(request.method === 'HEAD' ? undefined : found?.content);
  };
  let awake: Promise<void> | undefined;
  const server = createServer((request, response) => {
    awake ??= sleep(delayMs);
    void awake.then(() => respond(request, response));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    reference: `127.0.0.1:${String(port)}/dtest-test/image:1`,
    [Symbol.asyncDispose]: () => closed(server),
  };
}

interface Document {
  readonly type: string;
  readonly content: Buffer;
  readonly digest: string;
}

function documents(architecture: string): Map<string, Document> {
  // An empty tar archive is only its end marker.
  const archive = Buffer.alloc(1024);
  const layer = documentOf('application/vnd.docker.image.rootfs.diff.tar.gzip', gzipSync(archive));
  const config = documentOf(
    'application/vnd.docker.container.image.v1+json',
    Buffer.from(
      JSON.stringify({
        architecture,
        os: 'linux',
        config: {},
        rootfs: { type: 'layers', diff_ids: [digestOf(archive)] },
      }),
    ),
  );
  const part = ({ type, content, digest }: Document) => ({
    mediaType: type,
    size: content.length,
    digest,
  });
  const manifestType = 'application/vnd.docker.distribution.manifest.v2+json';
  const manifest = documentOf(
    manifestType,
    Buffer.from(
      JSON.stringify({
        schemaVersion: 2,
        mediaType: manifestType,
        config: part(config),
        layers: [part(layer)],
      }),
    ),
  );
  const listType = 'application/vnd.docker.distribution.manifest.list.v2+json';
  const manifests = [{ ...part(manifest), platform: { os: 'linux', architecture } }];
  const list = documentOf(
    listType,
    Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: listType, manifests })),
  );
  const image = '/v2/dtest-test/image';
  return new Map([
    ['/v2/', documentOf('application/json', Buffer.from('{}'))],
    [`${image}/manifests/1`, list],
    [`${image}/manifests/${list.digest}`, list],
    [`${image}/manifests/${manifest.digest}`, manifest],
    [`${image}/blobs/${config.digest}`, config],
    [`${image}/blobs/${layer.digest}`, layer],
  ]);
}

function documentOf(type: string, content: Buffer): Document {
  return { type, content, digest: digestOf(content) };
}

function digestOf(content: Buffer): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`;
}

function closed(server: Server): Promise<void> {
  server.closeAllConnections();
  return new Promise((resolve) => server.close(() => resolve()));
}
