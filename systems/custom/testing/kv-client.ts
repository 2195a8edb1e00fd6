/* A client program for `kv-service.ts`, standing in for one written in another language. */
import { createInterface } from 'node:readline';

type Request = Readonly<Record<'id' | 'op' | 'key' | 'url' | 'value' | 'from' | 'to', unknown>>;

let url = '';

async function answerTo({ op, key, ...asked }: Request): Promise<object> {
  if (op === 'open') {
    url = String(asked.url);
    return { ok: null };
  }
  const { value, from, to } = asked;
  const path = `${url}/kv/${String(key)}${op === 'cas' ? '/cas' : ''}`;
  const method = { read: 'GET', write: 'PUT', cas: 'POST' }[String(op)] ?? '';
  const body =
    op === 'read' ? {} : { body: JSON.stringify(op === 'cas' ? { from, to } : { value }) };
  const answer = await fetch(path, { method, ...body });
  const output = (await answer.json()) as { readonly value?: unknown };
  if (answer.ok) return { ok: output.value ?? null };
  return answer.status === 409 ? { notDone: output } : { unknown: output };
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line) as Request;
  const answer = await answerTo(request).catch((error: unknown) => ({ unknown: String(error) }));
  process.stdout.write(`${JSON.stringify({ id: request.id, ...answer })}\n`);
}
