import type { IncomingHttpHeaders } from 'node:http';

/** After `unsent`, the request cannot have reached the server. After `late` and `lost`, it may have. */
export type Reply =
  | HttpResponse
  | { readonly kind: 'unsent' | 'late' | 'lost'; readonly error: unknown };

export interface HttpResponse {
  readonly kind: 'answer';
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** Whether only the end of the connection marks the end of the body (RFC 9112, 6.3). */
  readonly isCloseDelimited: boolean;
}
