// Generates conversations together with the statements that a proxy must find in them.
import * as fc from 'fast-check';
import type { StatementProtocol } from '../../../core/system/statement.ts';

/** The caller sends `request`, and waits for `reply`. */
export interface Turn {
  readonly request: Buffer;
  readonly reply: Buffer;
  /** `text | parameters | summary | transaction` of the statement that ends with this turn. */
  readonly expected?: string;
}

const bytes = (...parts: readonly (string | Buffer)[]): Buffer =>
  Buffer.concat(parts.map((part) => Buffer.from(part)));

export function toInt32(value: number): Buffer {
  return Buffer.from(Int32Array.of(value).buffer).reverse();
}

export function toMessage(type: string, ...body: readonly (string | Buffer)[]): Buffer {
  return bytes(type, toInt32(bytes(...body).length + 4), ...body);
}

const word = fc.stringMatching(/^[a-zé]{1,6}$/);

/** Content that looks like the framing of each protocol. */
const payload = fc
  .array(fc.constantFrom('\r\n', '*1', '$3', 'Z\0\0\0\x05I', '0\r\n\r\n', 'x', '\x16'), {
    maxLength: 4,
  })
  .map((parts) => parts.join(''));

const states = { I: 'idle', T: 'open', E: 'failed' } as const;

export const postgresHandshake: readonly Turn[] = [
  { request: toMessage('', toInt32(80_877_103)), reply: bytes('N') },
  { request: toMessage('', toInt32(3 << 16), 'user\0u\0\0'), reply: toMessage('R', toInt32(3)) },
  {
    request: toMessage('p', 'hunter2\0'),
    reply: bytes(toMessage('K', toInt32(4711), toInt32(1)), toMessage('Z', 'I')),
  },
];

const postgresStatement = fc
  .record({
    form: fc.constantFrom(
      'simple',
      'unnamed',
      'named',
      'described',
      'cursor',
      'copy',
      'bound copy',
    ),
    table: word,
    value: word,
    rows: fc.array(payload, { maxLength: 2 }),
    status: fc.constantFrom('I', 'T', 'E'),
  })
  .map(({ form, table, value, rows, status }): readonly Turn[] => {
    const text = `SELECT * FROM ${table}`;
    const name = form === 'named' ? table : '';
    const parse = toMessage('P', `${name}\0${text}\0\0\0`);
    const bind = toMessage(
      'B',
      `\0${name}\0\0\0\0\x01`,
      toInt32(bytes(value).length),
      value,
      '\0\0',
    );
    const run = bytes(bind, toMessage('E', '\0', toInt32(0)));
    const simple = toMessage('Q', `${text}\0`);
    const sync = toMessage('S');
    const data = bytes(...rows.map((row) => toMessage('D', row)));
    const copied = bytes(...rows.map((row) => toMessage('d', row)), toMessage('c'));
    const summary = status === 'E' ? 'ERROR 23505: no' : `SELECT ${rows.length}`;
    const result =
      status === 'E' ? toMessage('E', 'VERROR\0C23505\0Mno\0\0') : toMessage('C', `${summary}\0`);
    const finish = (request: Buffer, parameter = value): Turn => ({
      request,
      reply: bytes(data, toMessage('A', 'notification'), result, toMessage('Z', status)),
      expected: `${text} | ${parameter} | ${summary} | ${states[status]}`,
    });
    switch (form) {
      case 'simple':
        return [finish(simple, '')];
      case 'unnamed':
        return [finish(bytes(parse, run, sync))];
      case 'named': {
        const reply = bytes(toMessage('1'), toMessage('Z', 'I'));
        return [{ request: bytes(parse, sync), reply }, finish(bytes(run, sync))];
      }
      case 'described': {
        const request = bytes(parse, toMessage('D', 'S\0'), toMessage('H'));
        return [
          { request, reply: bytes(toMessage('1'), toMessage('n')) },
          finish(bytes(run, sync)),
        ];
      }
      case 'cursor':
        return [
          { request: bytes(parse, run, toMessage('H')), reply: toMessage('s') },
          finish(sync),
        ];
      case 'copy':
        return [{ request: simple, reply: toMessage('G', '\0\0\0') }, finish(copied, '')];
      case 'bound copy':
        return [
          { request: bytes(parse, run, sync), reply: toMessage('G', '\0\0\0') },
          finish(bytes(copied, sync)),
        ];
    }
  });

const toBlob = (text: string): string => `$${bytes(text).length}\r\n${text}\r\n`;

export function toCommand(...words: readonly string[]): Buffer {
  return bytes(`*${words.length}\r\n`, ...words.map(toBlob));
}

const redisReply = fc.oneof(
  word.map((text) => [`+${text}\r\n`, text]),
  word.map((text) => [toBlob(text), text]),
  fc.constantFrom(['$-1\r\n', '(nil)'], ['_\r\n', '(nil)'], ['*0\r\n', '0 elements']),
  fc.constantFrom([':-12\r\n', '-12'], ['-ERR no\r\n', 'ERR no'], ['$0\r\n\r\n', '']),
  payload.map((text) => [
    `*2\r\n*2\r\n${toBlob(text)}*-1\r\n|1\r\n+a\r\n#t\r\n,1.5\r\n`,
    '2 elements',
  ]),
  payload.map((text) => [`>1\r\n${toBlob(text)}%1\r\n+a\r\n~1\r\n(7\r\n`, '1 element']),
);

const redisStatement = fc
  .tuple(word, fc.boolean(), redisReply)
  .map(([key, isInline, [reply = '', summary = '']]): readonly Turn[] => [
    {
      request: isInline ? bytes(`\r\nget  ${key}\r\n`) : toCommand('get', key),
      reply: bytes(reply),
      expected: `GET ${key} |  | ${summary} | idle`,
    },
  ]);

function toBody(content: string, isChunked: boolean): readonly [headers: string, body: string] {
  const size = bytes(content).length;
  if (!isChunked) return [`content-LENGTH: ${size}\r\n\r\n`, content];
  const chunk = size === 0 ? '' : `${size.toString(16)};a=b\r\n${content}\r\n`;
  return ['Transfer-Encoding: chunked\r\n\r\n', `${chunk}0\r\nTrailer: 1\r\n\r\n`];
}

const httpStatement = fc
  .record({
    form: fc.constantFrom('GET', 'HEAD', 'POST', 'continue'),
    sent: word,
    received: payload,
    isChunked: fc.boolean(),
    status: fc.constantFrom('200 OK', '304 Not Modified', '404 Not Found'),
  })
  .map(({ form, sent, received, isChunked, status }): readonly Turn[] => {
    const text = `${form === 'continue' ? 'PUT' : form} /a?b=1`;
    const start = `${text} HTTP/1.1\r\nAuthorization: Bearer hunter2\r\n`;
    const [headers, body] = toBody(sent, isChunked);
    const [replyHeaders, replyBody] = toBody(received, isChunked);
    const hasBody = form !== 'HEAD' && !status.startsWith('304');
    const finish = (request: string, parameter = ''): Turn => ({
      request: bytes(request),
      reply: bytes(`HTTP/1.1 ${status}\r\n`, replyHeaders, hasBody ? replyBody : ''),
      expected: `${text} | ${parameter} | ${status} | idle`,
    });
    if (form === 'POST') return [finish(start + headers + body, sent)];
    if (form !== 'continue') return [finish(`${start}\r\n`)];
    const request = bytes(start, 'Expect: 100-continue\r\n', headers);
    return [{ request, reply: bytes('HTTP/1.1 100 Continue\r\n\r\n') }, finish(body)];
  });

function converse(handshake: readonly Turn[], statement: fc.Arbitrary<readonly Turn[]>) {
  return fc
    .array(statement, { minLength: 1, maxLength: 4 })
    .map((statements): readonly Turn[] => [...handshake, ...statements.flat()]);
}

export const conversations: Readonly<
  Record<Exclude<StatementProtocol, 'mysql'>, fc.Arbitrary<readonly Turn[]>>
> = {
  postgres: converse(postgresHandshake, postgresStatement),
  redis: converse(
    [{ request: toCommand('AUTH', 'hunter2'), reply: bytes('+OK\r\n') }],
    redisStatement,
  ),
  http: converse([], httpStatement),
};
