/*
 * MySQL cannot disable a trigger, so each one of the application gets a condition that skips it during
 * a restore. It cannot alter a trigger or roll back DDL either, so the original is dropped only after
 * the server has accepted its replacement under another name.
 */
import { messageOf } from '../../../core/failure.ts';
import { tokenize } from '../../../worlds/statements/sql/tokens.ts';
import type { Query } from './dialect.ts';

export const triggerPrefix = 'dtest_mark_';
/** The variable that is set in the session that restores. */
export const restoring = '@dtest_restoring';

const guardStart = `IF ${restoring} IS NULL THEN `;
const guardEnd = '\n; END IF';

export const quote = (name: string): string => `\`${name.replaceAll('`', '``')}\``;
export const guard = (body: string): string => guardStart + body + guardEnd;

const listTriggers = `
SELECT trigger_name AS name, definer AS account, CONCAT(action_timing, ' ', event_manipulation) AS moment,
  event_object_table AS owner, sql_mode AS mode, collation_connection AS collationName
FROM information_schema.triggers WHERE trigger_schema = DATABASE()`;

type Trigger = Readonly<
  Record<'name' | 'account' | 'moment' | 'owner' | 'mode' | 'collationName', string>
>;

export async function guardTriggers(query: Query): Promise<void> {
  for (const trigger of await query<Trigger>(listTriggers)) {
    const body = await readBody(query, trigger);
    await replaceBody(query, trigger, body, guard(body));
  }
}

/** Drops dtest's triggers and removes the condition from the others, also after a run that was killed. */
export async function resetTriggers(query: Query): Promise<void> {
  for (const { name } of await query<Trigger>(listTriggers)) {
    if (name.startsWith(triggerPrefix)) await query(`DROP TRIGGER ${quote(name)}`);
  }
  for (const trigger of await query<Trigger>(listTriggers)) {
    const body = await readBody(query, trigger);
    if (body.startsWith(guardStart) && body.endsWith(guardEnd))
      await replaceBody(query, trigger, body, body.slice(guardStart.length, -guardEnd.length));
  }
}

/** `information_schema` has a body too, but without the escapes in its strings. */
async function readBody(query: Query, { name }: Trigger): Promise<string> {
  const [row] = await query<Record<string, string>>(`SHOW CREATE TRIGGER ${quote(name)}`);
  const tokens = tokenize(row?.['SQL Original Statement'] ?? '', 'mysql');
  const each = tokens.findIndex(({ keyword }) => keyword === 'EACH');
  const start = tokens.findIndex(({ keyword }, at) => at > each && keyword === 'ROW');
  // MySQL keeps the semicolon that ended the statement in a script.
  const end = tokens.findLastIndex(({ kind, text }) => kind !== 'space' && text !== ';');
  return tokens
    .slice(start + 1, end + 1)
    .map(({ text }) => text)
    .join('')
    .trim();
}

async function replaceBody(
  query: Query,
  trigger: Trigger,
  original: string,
  replacement: string,
): Promise<void> {
  const { account, moment, owner, mode, collationName } = trigger;
  const name = quote(trigger.name);
  // It does nothing, and keeps the original's place among the triggers of its table.
  const trial = `${triggerPrefix}trial`;
  const at = account.lastIndexOf('@');
  // A role of MariaDB has no host.
  const definer = [account.slice(0, at), account.slice(at + 1) || []].flat().map(quote).join('@');
  const create = (created: string, rest: string): string =>
    `SET sql_mode = '${mode}', collation_connection = '${collationName}'; ` +
    `CREATE DEFINER = ${definer} TRIGGER ${created} ${moment} ON ${quote(owner)} FOR EACH ROW ${rest}`;
  // No write may find the table without its trigger, and no statement below may wait for a lock.
  await query(`LOCK TABLES ${quote(owner)} WRITE`);
  try {
    await query(create(trial, `FOLLOWS ${name} IF FALSE THEN ${replacement}${guardEnd}`));
    const replace = (body: string) =>
      query(`DROP TRIGGER IF EXISTS ${name}; ${create(name, `FOLLOWS ${trial} ${body}`)}`);
    await replace(replacement).catch(async (error: unknown) => {
      await replace(original).catch((cause: unknown) => {
        throw new Error(
          `${messageOf(cause)}; if the trigger ${name} is missing, run: ${create(name, original)}`,
          { cause },
        );
      });
      throw error;
    });
    await query(`DROP TRIGGER ${trial}`);
  } finally {
    // A connection that is lost holds no lock.
    await query('UNLOCK TABLES').catch(() => undefined);
  }
}
