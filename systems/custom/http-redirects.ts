import type { Address } from '../../core/cluster.ts';
import { type Exchange, type Reply, sendRequest } from './http-exchange.ts';
import { formatAddress, toAddress } from './nodes.ts';
import type { Peer } from './peer.ts';
import { findSecretFields, isContentHeader } from './raw-exchange.ts';
import type { Transport } from './transport.ts';

const maxRedirects = 5;

export interface FollowedExchange {
  /** The reply to the last request that was sent. */
  readonly reply: Reply;
  /** The redirects that were followed, in order. */
  readonly redirects: readonly Redirect[];
  /** Why the last redirect was not followed, or led nowhere. */
  readonly note?: string;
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
 * Follows 307 and 308, the only redirects which state that the server did not act on the request.
 * Credentials go only to the first server and to nodes of the cluster (RFC 9110, 15.4).
 */
export async function followRedirects(
  first: Peer,
  request: Exchange,
  { tls, findNode }: Transport,
): Promise<FollowedExchange> {
  const scheme = tls === undefined ? 'http:' : 'https:';
  const redirects: Redirect[] = [];
  let address: Address = first;
  let node: Peer | undefined = first;
  let { path, headers } = request;
  for (;;) {
    const tlsOptions = node === undefined ? tls?.outsideOptions : tls?.optionsFor(node);
    const reply = await sendRequest(node ?? address, { ...request, path, headers }, tlsOptions);
    if (reply.kind === 'unsent' && node === undefined) {
      const note = `the redirect led to ${formatAddress(address)}, which is not a known name or address of a node`;
      return { reply, redirects, note };
    }
    if (reply.kind !== 'answer' || ![307, 308].includes(reply.status)) return { reply, redirects };
    const { location = '' } = reply.headers;
    const stop = (why: string): FollowedExchange => ({
      reply,
      redirects,
      note: `the redirect to "${location}" was not followed: ${why}`,
    });
    const base = `${scheme}//${formatAddress(address)}${path}`;
    const url = location === '' ? null : URL.parse(location, base);
    if (url?.protocol !== scheme) {
      const advice = url?.protocol === 'https:' ? '; set `tls` to use HTTPS' : '';
      return stop(`expected an ${scheme} URL${advice}`);
    }
    if (redirects.length === maxRedirects) return stop(`more than ${maxRedirects} redirects`);
    address = toAddress(url);
    path = `${url.pathname}${url.search}`;
    node = formatAddress(address) === formatAddress(first) ? first : findNode?.(address);
    if (node === undefined) {
      if (findSecretFields(request.body ?? '').length > 0) {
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
