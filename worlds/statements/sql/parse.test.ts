import * as fc from 'fast-check';
import { parse } from 'libpg-query';
import { expect, it } from 'vitest';
import { isConflicting } from '../../../core/system/statement.ts';
import { tries } from '../../../core/testing/tries.ts';
import { maxSqlBytes, parseSql } from './parse.ts';
import { SqlSession } from './session.ts';
import type { Dialect } from './tokens.ts';

function describeSql(text: string, dialect: Dialect = 'postgres', parameters: string[] = []) {
  return new SqlSession().describeRequest([{ sql: parseSql(text, dialect), parameters }], 'idle')!;
}

/** Replaces each `<rule>` by a random one of its alternatives. The first one does not recurse. */
const grammar: Readonly<Record<string, readonly string[]>> = {
  table: ['a', 'B', '"Order"', 'public.c', '"s"."from"', 's.update', 'tables', 'delayed'],
  value: [
    '$1',
    "'FROM z'",
    'x.limit',
    'lock',
    '(<query>)',
    'EXISTS (<query>)',
    'extract(day FROM y)',
    '(y IS DISTINCT FROM z)',
    'coalesce(replace(y, z, z), <value>)',
    'ARRAY[y, z]',
    '(y, update)',
    'count(*) FILTER (WHERE <value>)',
    'substring(y FROM 1 FOR 2)',
    'y /* JOIN z */',
    "y /* a /* b */ isn't FROM z */",
  ],
  source: [
    '<table>',
    'ONLY <table> AS x',
    '<table> "t"',
    '(<query>) q',
    'LATERAL (<query>) q (y, z)',
    '<source> LEFT JOIN <source> ON <value>',
    '(<source> JOIN <source> USING (y, z))',
    '<table> CROSS JOIN unnest($1) u',
  ],
  query: [
    'SELECT y FROM <table>',
    'SELECT DISTINCT ON (y) <value>, <value> FROM <source>, <source> WHERE <value> ORDER BY y, z',
    'SELECT <value> FROM <source> GROUP BY y, z FOR NO KEY UPDATE OF x, q SKIP LOCKED',
    '(<query>) UNION ALL (<query>)',
    'TABLE <table>',
  ],
  command: [
    '<query>',
    'INSERT INTO <table> (y, z) VALUES (<value>, DEFAULT), (1, 2) RETURNING y, z',
    'INSERT INTO <table> (<query>) ON CONFLICT (y) DO UPDATE SET y = <value>, z = 1',
    'UPDATE <table> x SET y = <value>, z = 1 FROM <source> WHERE <value>',
    'DELETE FROM <table> WHERE <value> RETURNING y, z',
  ],
  statement: [
    '<command>',
    'WITH w (y) AS MATERIALIZED (<command>), v AS (<command>) <command>',
    'DECLARE c NO SCROLL CURSOR FOR <query>',
    'MERGE INTO <table> USING <table> ON <value> WHEN MATCHED THEN UPDATE SET y = 1, z = 2',
  ],
};

function expand(rule: string, choices: number[]): string {
  const alternatives = grammar[rule]!;
  const chosen = alternatives[(choices.pop() ?? 0) % alternatives.length]!;
  return chosen.replaceAll(/<(\w+)>/g, (_, inner: string) => expand(inner, choices));
}

it('finds the same tables as the parser of PostgreSQL', async () => {
  const choices = fc.array(fc.noBias(fc.nat(1000)), { minLength: 30, maxLength: 30 });
  const texts = choices.map((each) => expand('statement', [...each]));
  const property = fc.property(texts, async (text) => {
    const expected = { reads: new Set(), writes: new Set() };
    // cspell:ignore relname rels
    JSON.stringify(await parse(text), (key, node: { relname?: string }) => {
      if (key === 'RangeVar') expected.reads.add(node.relname);
      if (key === 'relation') expected.writes.add(node.relname);
      return key === 'lockedRels' ? undefined : node;
    });
    const { reads, writes } = describeSql(text).access;
    expect({ reads: new Set(reads), writes: new Set(writes) }).toEqual(expected);
  });
  await fc.assert(property, { numRuns: tries(2000) });
});

it.each<[Dialect, string, string]>([
  ['postgres', 'SELECT * FROM a JOIN b ON true FOR UPDATE', 'SELECT FOR UPDATE | a,b |  | a,b'],
  ['postgres', 'WITH a AS (SELECT FROM a), w AS (TABLE b) TABLE w', 'TABLE | a,b |  | '],
  ['postgres', 'LOCK TABLE a, b IN SHARE MODE', 'LOCK |  |  | a,b'],
  ['postgres', 'SELECT pg_advisory_lock(1)', 'SELECT |  |  | (advisory lock)'],
  ['postgres', "SELECT pg_advisory_unlock(hashtext('a'))", 'SELECT |  |  | (advisory lock)'],
  ['postgres', 'SELECT now()', 'SELECT |  |  | '],
  ['postgres', 'SELECT transfer(1, 2)', 'SELECT |  | * | '],
  ['postgres', 'SELECT * FROM a, jobs.claim()', 'SELECT | a | * | '],
  ['postgres', 'SELECT * INTO b FROM a', 'SELECT | a | * | '],
  ['postgres', "COMMIT PREPARED 'a'", 'COMMIT |  | * | '],
  ['postgres', 'TRUNCATE a', 'TRUNCATE |  | * | '],
  ['postgres', `SELECT ${'('.repeat(50_000)}`, ' |  | * | '],
  ['postgres', `SELECT '${'x'.repeat(maxSqlBytes)}`, 'SELECT |  | * | '],
  [
    'mysql',
    'SELECT "\\" FROM z" FROM `s`.`A` # JOIN z\nLOCK IN SHARE MODE',
    'SELECT FOR SHARE | A |  | A',
  ],
  ['mysql', 'SELECT 1 FROM a FORCE INDEX (i, j), b LIMIT 1, 2', 'SELECT | a,b |  | '],
  [
    'mysql',
    'INSERT IGNORE a VALUE (1), (2) ON DUPLICATE KEY UPDATE y = 1, z = 2',
    'INSERT |  | a | ',
  ],
  ['mysql', 'REPLACE INTO a SELECT y, z FROM b', 'REPLACE | b | a | '],
  ['mysql', 'UPDATE a JOIN b USING (y) SET a.y = 1, b.y = 2', 'UPDATE |  | a,b | '],
  ['mysql', 'DELETE x FROM a x WHERE y IN (SELECT y FROM b)', 'DELETE | b | a | '],
  ['mysql', '/*!50000 DELETE FROM a */', 'DELETE |  | a | '],
  [
    'mysql',
    'SELECT 1 FROM a USE INDEX FOR GROUP BY (i) JOIN b USE KEY FOR JOIN (j), c',
    'SELECT | a,b,c |  | ',
  ],
  ['mysql', 'SELECT 1 FROM a FOR SYSTEM_TIME AS OF NOW() JOIN b', 'SELECT | a,b |  | '],
  ['mysql', 'SET @paid = pay(7)', 'SET |  | * | '],
  ['mysql', "SET sql_mode = CONCAT(@@sql_mode, ',ANSI')", 'SET |  |  | '],
  ['postgres', 'VALUES (pay(7))', 'VALUES |  | * | '],
  ['mysql', 'LOCK TABLES a WRITE, b READ', 'LOCK |  |  | a,b'],
])('finds the verb, reads, writes and locks in %s, case %#', (dialect, text, expected) => {
  const { verb, reads, writes, locks } = describeSql(text, dialect).access;
  expect([verb, reads, writes, locks].join(' | ')).toBe(expected);
});

it.each([
  ['TABLE a', 'TABLE a', false],
  ['TABLE a', 'DELETE FROM b', false],
  ['TABLE a', 'DELETE FROM a', true],
  ['SELECT FROM a FOR UPDATE', 'SELECT FROM a FOR UPDATE', true],
  ['CALL pay()', 'TABLE a', true],
])('whether %s conflicts with %s is %s', (one, other, expected) => {
  const send = (text: string, callee = 'db') => ({ ...describeSql(text), callee });
  expect(isConflicting(send(one), send(other))).toBe(expected);
  expect(isConflicting(send(one), send(other, 'archive'))).toBe(false);
});

it('a condition has values and no qualifiers, and a placeholder is no secret', () => {
  const text = 'SELECT FROM "u" WHERE ("u"."id" IN ($2, 3) AND token = $1) LIMIT 1';
  expect(describeSql(text, 'postgres', ['hidden', '17'])).toMatchObject({
    text,
    access: { target: 'u', condition: 'id IN (17, 3) AND token = ***' },
  });
});

it.each<[Dialect, string]>([
  [
    'postgres',
    `INSERT INTO u (name, "password") VALUES ($1, crypt($2, 'hidden')), ('b', 'hidden')`,
  ],
  ['postgres', 'UPDATE u SET name = $1, password = md5($2)'],
  ['mysql', 'INSERT INTO u (`name`, `api_key`) VALUES (?, ?), (1, "hidden")'],
  ['mysql', "DELETE FROM u WHERE name = ? AND u.token IN (?, _binary'hidden')"],
])('masks the values of secret columns in %s: %s', (dialect, text) => {
  const description = describeSql(text, dialect, ['ann', 'hidden']);
  expect(description.parameters).toEqual(['ann', '***']);
  expect(JSON.stringify(description)).not.toContain('hidden');
});

it('a shape has no generated cursor name', () => {
  expect(
    describeSql('DECLARE "c_17" CURSOR FOR TABLE a; FETCH 9 FROM "c_17"; CLOSE c_17').shape,
  ).toBe('DECLARE ? CURSOR FOR TABLE a; FETCH ? FROM ?; CLOSE ?');
});

it.each<[Dialect, string]>([
  ['postgres', 'UPDATE a AS _1 SET y = _1.y FROM b _2 WHERE _2.z'],
  ['postgres', 'SELECT a.y AS y, a.z _1, max(y) AS _2 FROM a ORDER BY _1, a.y DESC, _2'],
  [
    'postgres',
    'WITH RECURSIVE _1 (y) AS (TABLE _1) SELECT CAST(y AS text) FROM _1 LEFT JOIN b ON y',
  ],
  [
    'postgres',
    'SELECT _2._1 FROM (SELECT y AS _1 FROM a) _2, unnest(z) _3 (y), (a _4 JOIN b ON y)',
  ],
  ['postgres', 'INSERT INTO a AS _1 (y) VALUES (z) ON CONFLICT (y) DO UPDATE SET y = _1.y'],
  ['mysql', 'DELETE _1 FROM a _1 JOIN b AS b USING (y)'],
])('a canonical shape numbers the aliases in %s: %s', (dialect, shape) => {
  for (const alias of ['other$1', dialect === 'mysql' ? '`$1 x`' : '"$1 x"']) {
    expect(describeSql(shape.replaceAll(/_(\d)/g, alias), dialect).canonicalShape).toBe(shape);
  }
});

it.each([
  ['INTO a VALUES (1)', {}, true],
  ['INTO a VALUES (1)', { error: '42000' }, false],
  ['CALL pay()', {}, false],
])('whether %s with the reply %j makes a connection opaque is %s', (text, reply, expected) => {
  const session = new SqlSession();
  session.describeRequest([{ sql: parseSql(text, 'mysql'), parameters: [] }], 'idle');
  session.describeReply({ summary: '', ...reply }, 'idle');
  expect(session.opaqueReason !== null).toBe(expected);
});
