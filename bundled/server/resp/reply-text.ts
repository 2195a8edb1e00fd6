import type { Reply, Value } from '../../../core/protocol/protocol.ts';

/** Encodes a RESP2 bulk string, or the null reply. RESP3 differs only in nulls and maps. */
export function bulk(value: string | null): string {
  return value === null ? '$-1\r\n' : `$${value.length}\r\n${value}\r\n`;
}

/** Encodes a RESP integer. */
export function integer(value: number): string {
  return `:${value}\r\n`;
}

/** Encodes a RESP array of items that are already encoded. */
export function array(items: readonly string[]): string {
  return `*${items.length}\r\n${items.join('')}`;
}

/**
 * Encodes an error. Clients dispatch on the upper-case `code`. Newlines in the message are
 * replaced.
 */
export function error(code: string, message: string): string {
  return `-${code} ${message.replace(/[\r\n]+/g, ' ').slice(0, 500)}\r\n`;
}

/** Null in RESP3. */
const nullText = '_\r\n';

/** Encodes alternating names and values: a map in RESP3, an array in RESP2. */
export function fields(items: readonly string[], version: 2 | 3): string {
  return version === 3 ? `%${items.length / 2}\r\n${items.join('')}` : array(items);
}

export const okText = '+OK\r\n';

/** Encodes a command's result as RESP. */
export type Render = (reply: Reply) => string;

export const renderOk = renderWith(() => okText);
export const renderBulk = renderWith((value) => bulk(value === null ? null : String(value)));
export const renderBulk3 = renderWith((value) => (value === null ? nullText : bulk(String(value))));
export const renderInteger = renderWith((value) => integer(Number(value ?? 0)));
export const renderJson = renderWith((value) =>
  bulk(Buffer.from(JSON.stringify(value ?? null)).toString('latin1')),
);

/** Encodes the reply to SETNX: 1 if the key was set, and 0 if it already existed. */
export const renderSetIfAbsent: Render = (reply) => {
  if (reply.kind === 'ok') return integer(1);
  const isTaken = reply.kind === 'refused' && reply.reason === 'cas-mismatch';
  return isTaken ? integer(0) : renderOk(reply);
};

/**
 * Creates a function that encodes a transaction's result as a RESP array, using one renderer for
 * each step's reply.
 */
export function renderEach(renders: readonly Render[]): Render {
  return (reply) => {
    if (reply.kind !== 'ok') return renderOk(reply);
    const values = reply.value as readonly Value[];
    return array(renders.map((render, at) => render({ kind: 'ok', value: values[at] ?? null })));
  };
}

/** Renders an array of strings and integers. */
export const renderList: Render = (reply) => {
  if (reply.kind !== 'ok') return renderOk(reply);
  const values = reply.value as readonly Value[];
  return array(values.map((each) => (typeof each === 'number' ? integer(each) : bulk(each))));
};

function renderWith(renderValue: (value: Value) => string): Render {
  return (reply) => {
    switch (reply.kind) {
      case 'ok':
        return renderValue(reply.value as Value);
      case 'refused':
        return reply.detail === undefined ? renderRejection(reply) : error('REFUSED', reply.detail);
      case 'unknown':
        return error('UNKNOWN', `it may have taken effect or may do so yet: ${reply.reason}`);
    }
  };
}

function renderRejection(reply: Extract<Reply, { kind: 'refused' }>): string {
  switch (reply.reason) {
    case 'not-leader':
      return reply.leader === undefined
        ? error('NOTLEADER', '? this node does not lead, and knows no leader')
        : error('NOTLEADER', `${reply.leader} this node does not lead, ${reply.leader} does`);
    case 'cas-mismatch':
      return error('CASFAIL', 'the value is not the expected one');
    case 'wrong-type':
      return error('WRONGTYPE', 'the value is not an integer in range');
    case 'below-zero':
      return error('BELOWZERO', 'the sum would be below zero');
    case 'no-session':
      return error('NOSESSION', 'the session is unknown or has expired; open a new one');
    case 'overloaded':
      return error('BUSY', 'too much is under way; try again later');
    case 'no-quorum':
      return error('NOQUORUM', 'too few nodes answered in time; nothing has changed');
    case 'no-backend':
      return error('NOBACKEND', 'a backend that it needs is away; nothing has changed');
    case 'locked':
      return error('LOCKED', 'other transactions used the same keys; nothing has changed');
    case 'unsupported':
      return error('UNSUPPORTED', 'this store has no such operation');
    case 'under-way':
      return error('UNDERWAY', 'another change of members or of the leader is; try again later');
    case 'impossible':
      return error(
        'IMPOSSIBLE',
        'expected nodes of this cluster: one member or more, and a member to lead it',
      );
    case 'gave-up':
      return error('GAVEUP', 'it did not come about in time; nothing has changed');
  }
}
