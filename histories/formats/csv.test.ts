import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { csv } from './csv.ts';
import { guessFormat } from './guess.ts';

await csv.load?.();

const read = (text: string): HistoryEvent[] => [...csv.read([text], { file: 'h.csv' })];

const header = 'client,op,key,value,start_s,end_s';
const plain = `${header}\n3,put,"a,b",1200.5,0.25,0.5\n4,get,"a,b",,1.25,2\n`;

describe('a table', () => {
  it('has one operation per row', () => {
    expect(read(plain)).toMatchObject([
      { process: 3, phase: 'invoke', op: 'put', key: 'a,b', value: 1200.5, timeNs: 0 },
      { process: 3, phase: 'ok', timeNs: 0.25e9 },
      { process: 4, phase: 'invoke', op: 'get', value: null, timeNs: 1e9 },
      { process: 4, phase: 'ok', value: null, timeNs: 1.75e9 },
    ]);
  });

  it.each([
    ['CRLF and empty rows', `\r\n${plain.replaceAll('\n', '\r\n,,,,,\r\n')}`],
    ['title rows', `Test run,,,,,\nExported,2026-05-04\n\n${plain}`],
    [
      'comments, units and totals',
      `${plain.replace('\n3', '\n-,,,,s,s\n# warm-up, done\n3')}Total,,,1200.5,,\nEnd of run\n`,
    ],
    [
      'every cell in quotes',
      plain.replaceAll(/"a,b"|[\w.]+/g, (cell) => `"${cell.replaceAll('"', '')}"`),
    ],
    ...[
      '14/05/2026 13:',
      '5/14/2026 1:',
      '04/05/2026 13:',
      '14 May 2026 13:',
      'May 14, 2026 13:',
      '13:',
    ].map((date) => {
      const at = (time: string): string =>
        `"${date}00:${time}${date.endsWith(' 1:') ? ' PM' : ''}"`;
      const rows = `3,put,"a,b",1200.5,${at('00.25')},${at('00.5')}\n4,get,"a,b",,${at('01.25')},${at('02')}`;
      return [`dates such as ${date}`, `client,op,key,value,start,end\n${rows}\n`];
    }),
    ['a repeated header', plain.replace('\n4', `\n${header}\n4`)],
    [
      'tabs',
      `${header.replaceAll(',', '\t')}\n3\tput\ta,b\t1200.50\t0.25\t0.5\n4\tget\ta,b\t\t1.25\t2`,
    ],
    [
      'semicolons and decimal commas',
      `sep=;\nClient;Op;Key;Value;Start (s);End (s)\n3;PUT;a,b;1.200,5;0,25;0,5\n4;GET;a,b;NULL;1,25;2\n`,
    ],
    [
      'spaces and thousands separators',
      `${header}\n3, put, "a,b", "1,200.5", 2.5E-01, 0.5\n4, get, "a,b", , 1.25, 2\n`,
    ],
    [
      'semicolons and decimal points',
      'client;op;key;value;start_s;end_s\n3;put;a,b;1200.5;0.250;0.500\n4;get;a,b;;1.250;2\n',
    ],
    [
      'dates',
      `client,op,key,value,start,end\n3,put,"a,b",1200.5,2026-05-04T10:00:00.25Z,2026-05-04 12:00:00.5+02:00\n4,get,"a,b",,"04.05.2026 10:00:01,25",2026/05/04 10:00:02\n`,
    ],
  ])('reads the same with %s', (_, text) => {
    expect(guessFormat('-', text)).toEqual({ kind: 'known', name: 'csv' });
    expect(read(text)).toEqual(read(plain));
  });

  it.each([
    ['007', '007'],
    ['TRUE', true],
    ['"5"', '5'],
    ['"null"', 'null'],
    ['5.0', 5],
    ['"[1,""x""]"', [1, 'x']],
    ['"two\n\nlines"', 'two\n\nlines'],
    ['"1,234"', '1,234'],
    ['5" disk', '5" disk'],
    ['10.100.100.100', '10.100.100.100'],
  ])('reads the cell %j as %j', (cell, value) => {
    expect(read(`${header}\n3,put,k,${cell},1,2\n`)[0]?.value).toEqual(value);
  });

  it('keeps dotted values apart that would be the same number', () => {
    const rows = ['1.1', '1.9', '1.10'].map(
      (value, at) => `3,put,k,${value},${2 * at},${2 * at + 1}`,
    );
    const inputs = read([header, ...rows].join('\n')).filter(({ phase }) => phase === 'invoke');
    expect(inputs.map(({ value }) => value)).toEqual(['1.1', '1.9', '1.10']);
  });

  it.each([
    [`${header}\n3,put,k,1,2,3,4\n`, 'h.csv:2: expected at most 6 cells'],
    [`${header}\n3,put,k,"1,2,3\n`, 'h.csv:2: expected a closing quote'],
    [`${header}\n3,put,k,1,1.77E+18,1.77E+18\n`, 'h.csv:2: expected a number with all its digits'],
    [
      'client;op;value;start;end\n3;put;1;900;950\n3;put;2;1.100;1.200\n',
      'h.csv:3: expected a number whose point',
    ],
    ['3,put,k,1,2,3\n', 'h.csv:1: expected a header row'],
  ])('is rejected with the cause: %j', (text, message) => {
    expect(() => read(text)).toThrow(message);
  });
});
