import type {
  Address,
  ImpairedLink,
  Link,
  LinkEvidence,
  LinkTraffic,
  Release,
  RoundTrip,
} from '../../../core/cluster/cluster.ts';

/** A directed link, with the ports of its destination by name. */
export interface Route {
  readonly link: Link;
  readonly ports: Readonly<Record<string, Address>>;
}

/** A request from a run to its proxies. */
export type ProxyRequest =
  /** Opens proxies for these routes, and responds with their addresses. Sent once, first. */
  | { readonly kind: 'open'; readonly routes: readonly Route[] }
  /** Replaces and verifies the set of cut links. */
  | { readonly kind: 'apply'; readonly cut: readonly Link[] }
  /** Replaces and verifies the impairments. */
  | { readonly kind: 'impair'; readonly links: readonly ImpairedLink[] }
  | { readonly kind: 'distances'; readonly roundTrips: readonly RoundTrip[] }
  | { readonly kind: 'measure'; readonly links: readonly Link[] }
  /** Delivers what is held, and from now on holds the data of these links; see `TrafficHold`. */
  | { readonly kind: 'hold'; readonly links: readonly Link[] }
  | { readonly kind: 'advance'; readonly releases: readonly Release[] }
  /** Requests the total counts. */
  | { readonly kind: 'count' }
  /** Requests the counts of data and connection attempts by link. */
  | { readonly kind: 'traffic' };

export interface ProxyResponses {
  readonly open: readonly Route[];
  readonly apply: LinkEvidence;
  readonly impair: LinkEvidence;
  readonly distances: unknown;
  readonly measure: readonly number[];
  readonly hold: unknown;
  readonly advance: readonly Link[];
  readonly count: Counts;
  readonly traffic: readonly LinkTraffic[];
}

/** Counts of the nodes' chunks, closes and connection attempts. */
export interface Counts {
  /** Held by cuts. */
  readonly held: number;
  /** Passed, immediately or after a delay. */
  readonly passed: number;
  /** Delayed by impairments. */
  readonly delayed: number;
  /** Connections reset by impairments. */
  readonly resets: number;
}

/** A request with an ID, since responses may arrive out of order. */
export interface Envelope {
  readonly id: number;
  readonly request: ProxyRequest;
}

export type ReplyEnvelope =
  | { readonly id: number; readonly answer: ProxyResponses[ProxyRequest['kind']] }
  | { readonly id: number; readonly error: string };
