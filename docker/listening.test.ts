import { expect, it } from 'vitest';
import { parseListeningPorts } from './listening.ts';

it.each([
  ['0.0.0.0', '00000000:1F90', '0A', true],
  ['10.47.0.127', '7F002F0A:1F90', '0A', true],
  ['::', '00000000000000000000000000000000:1F90', '0A', true],
  ['127.0.0.1', '0100007F:1F90', '0A', false],
  ['::1', '00000000000000000000000001000000:1F90', '0A', false],
  ['::ffff:127.0.0.1', '0000000000000000FFFF00000100007F:1F90', '0A', false],
  ['another port', '00000000:1F91', '0A', false],
  ['0.0.0.0 in TIME_WAIT', '00000000:1F90', '06', false],
])('whether a socket on %s serves clients of port 8080', (_, local, state, serves) => {
  const row = `   0: ${local} 00000000:0000 ${state} 00000000:00000000 00:00000000 00000000 0 0 4711 1`;
  expect(parseListeningPorts(row).includes(8080)).toBe(serves);
});
