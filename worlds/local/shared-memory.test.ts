// cspell:ignore ipcs nattch segsz cpid lpid dtime
import { expect, it } from 'vitest';
import { parseIpcs } from './shared-memory.ts';

it('the segments of macOS are parsed, also if the name of a group has a space', () => {
  const table = `T ID KEY MODE OWNER GROUP CREATOR CGROUP NATTCH SEGSZ CPID LPID ATIME DTIME CTIME
Shared Memory:
m  70001 0x00000abc --rw------- ada staff ada staff 4 56 310 311  9:00:00 no-entry  9:00:00
m 170002 0x00000def --rw------- bob all staff bob all staff 0 56 420 421 10:00:00 10:00:01 10:00:00
`;
  expect(parseIpcs(table)).toEqual([
    { id: '70001', identity: '70001:0x00000abc:310', creator: 310, isAttached: true },
    { id: '170002', identity: '170002:0x00000def:420', creator: 420, isAttached: false },
  ]);
});
