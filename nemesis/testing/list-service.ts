// `POST /KEY/VALUE` appends to a list in Redis, and `GET /KEY` reads it. The driver repeats a
// command whose reply was lost.
import { createServer } from 'node:http';
import { Redis } from 'ioredis';

const redis = new Redis(process.env.REDIS_URL ?? '', { retryStrategy: () => 10 });
redis.on('error', () => undefined);

async function serve(key: string, value: string | undefined): Promise<unknown> {
  if (value !== undefined) return redis.rpush(key, value);
  return (await redis.lrange(key, '0', '-1')).map(Number);
}

createServer((request, response) => {
  const [, key = '', value] = request.url?.split('/') ?? [];
  serve(key, value).then(
    (result) => response.end(JSON.stringify(result)),
    (error: unknown) => response.writeHead(500).end(String(error)),
  );
}).listen(Number(process.env.PORT), '127.0.0.1');
