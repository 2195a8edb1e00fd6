import { type Address, formatAddress } from '../../../core/cluster/cluster.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import { type Exchange, sendRequest } from './http-exchange.ts';
import { toAddress } from '../nodes.ts';
import type { Peer } from '../peer.ts';
import type { Transport } from '../transport.ts';
import type { HttpResponse, Reply } from './http-reply.ts';

const maxRedirects = 5;
const repeatingStatuses = [307, 308];
/** These may turn a request into a GET, so they repeat only a GET (RFC 9110, 15.4). */
export const retrievingStatuses = [301, 302, 303];

export interface FollowedExchange {
  /** The reply to the last request that was sent. */
  readonly reply: Reply;
  /** The redirects that were followed, in order. */
  readonly redirects: readonly Redirect[];
  /** Why the last redirect was not followed, or led nowhere. */
  readonly note?: string;
  /** Sends another request to the server that replied last, with the headers that it received. */
  readonly sendAnother: (request: Pick<Exchange, 'method' | 'path' | 'body'>) => Promise<Reply>;
}

export interface Redirect {
  readonly status: number;
  /** The address in the `Location` header. */
  readonly address: Address;
  /** The node that this address denotes, if any. */
  readonly node: Peer | undefined;
  /** With the query. */
  readonly path: string;
}

/**
 * Follows 307 and 308, and for a GET also 301 to 303 within the cluster, if `mayFollow` agrees.
 * Credentials go only to the first server and to nodes of the cluster (RFC 9110, 15.4).
 */
export async function followRedirects(
  first: Peer,
  request: Exchange,
  { tls, findNode, staysInCluster = false }: Transport,
  mayFollow: (redirect: HttpResponse, isSamePath: boolean) => boolean = () => true,
): Promise<FollowedExchange> {
  const scheme = tls === undefined ? 'http:' : 'https:';
  const redirects: Redirect[] = [];
  let address: Address = first;
  let node: Peer | undefined = first;
  let { path, headers } = request;
  for (;;) {
    const tlsOptions = node === undefined ? tls?.outsideOptions : tls?.optionsFor(node);
    const to = node ?? address;
    const sent = { ...request, path, headers };
    const reply = await sendRequest(to, sent, tlsOptions);
    const followed: FollowedExchange = {
      reply,
      redirects,
      sendAnother: (other) => sendRequest(to, { ...sent, ...other }, tlsOptions),
    };
    if (reply.kind === 'unsent' && node === undefined) {
      const note = `the redirect led to ${formatAddress(address)}, which is not a known name or address of a node`;
      return { ...followed, note };
    }
    if (reply.kind !== 'answer') return followed;
    const isRetrieval = request.method === 'GET' && retrievingStatuses.includes(reply.status);
    if (!isRetrieval && !repeatingStatuses.includes(reply.status)) return followed;
    const { location = '' } = reply.headers;
    const stop = (why: string): FollowedExchange => ({
      ...followed,
      note: `the redirect to "${location}" was not followed: ${why}`,
    });
    const base = `${scheme}//${formatAddress(address)}${path}`;
    const url = location === '' ? null : URL.parse(location, base);
    if (!mayFollow(reply, url !== null && toPath(url) === path)) return followed;
    if (url?.protocol !== scheme) {
      const advice = url?.protocol === 'https:' ? '; set `tls` to use HTTPS' : '';
      return stop(`expected an ${scheme} URL${advice}`);
    }
    if (redirects.length === maxRedirects) return stop(`more than ${maxRedirects} redirects`);
    address = toAddress(url);
    path = toPath(url);
    node = formatAddress(address) === formatAddress(first) ? first : findNode?.(address);
    if (node === undefined) {
      if (isRetrieval || staysInCluster)
        return stop('the target is not a known name or address of a node');
      const { body = '' } = request;
      if (maskSecrets(body) !== body) {
        return stop('the request body has credentials, and the target is not a node');
      }
      // Any custom header may be a credential. Once dropped, they are not sent again.
      headers = Object.fromEntries(
        Object.entries(headers).filter(([name]) => isContentHeader(name)),
      );
    }
    redirects.push({ status: reply.status, address, node, path });
  }
}

function toPath({ pathname, search }: URL): string {
  return `${pathname}${search}`;
}

/** Whether a header only describes the format of a request or response. */
function isContentHeader(name: string): boolean {
  return /^(?:accept(?:-\w+)?|content-type)$/i.test(name);
}
