import { UsageError } from '../../../core/failure.ts';
import type { TextOption } from '../../../core/options/option.ts';
import { discoverSecrets } from '../../../core/secrets/discover.ts';

export const queueOption = {
  kind: 'text',
  group: 'Execution',
  valueName: 'URL',
  description:
    'URL of the Redis server that holds the queue, such as redis://host:6379, or rediss:// for TLS. ' +
    'The password may be set in DTEST_QUEUE_PASSWORD.',
} as const satisfies TextOption;

/**
 * Parses the queue URL and adds the password from the environment. The error omits the URL, which
 * may contain a password.
 */
export function parseQueueUrl(text: string, env: NodeJS.ProcessEnv = process.env): URL {
  const url = URL.parse(text);
  if (url === null || !/^rediss?:$/u.test(url.protocol) || url.hostname === '') {
    throw new UsageError(
      'expected --queue to be the URL of a Redis server, such as redis://host:6379, got something else',
    );
  }
  const password = env.DTEST_QUEUE_PASSWORD;
  if (password !== undefined && url.password === '') url.password = encodeURIComponent(password);
  if (url.password !== '') discoverSecrets(url.href);
  return url;
}

/** Formats the queue's address without credentials, for logs. */
export function formatQueueAddress({ hostname, port, pathname }: URL): string {
  return `${hostname}:${port || '6379'}${pathname === '/' ? '' : pathname}`;
}
