// A service with two tables whose sequences skip 32 numbers after a restart, as those of PostgreSQL do.
import { join } from 'node:path';
import type { Json, JsonObject } from '../../../core/json.ts';
import type { ApiDefinition } from '../../../index.ts';
import type { Machine, Program } from './machine.ts';
import type { Service } from './run-service.ts';

export type RowBug =
  | 'none'
  /** A restart restores the credit that notes have used. */
  | 'refills'
  /** A restart doubles the number of charges. */
  | 'doubles'
  /** A later restart sets the sequence of users back. */
  | 'reuses'
  /** A user that was created after a restart cannot be changed. */
  | 'freezes';

type Table = 'users' | 'notes';

interface State {
  readonly rows: Record<Table, Record<string, JsonObject>>;
  readonly lastId: Record<Table, number>;
  credit: number;
  charged: number;
}

const gap = 32;
const fullCredit = 1000;

export function createRows(bug: RowBug, api: Partial<ApiDefinition> = {}): Service {
  const description = join(import.meta.dirname, '../rows.http');
  return {
    api: { description, accept: ['[*, *]'], ...api },
    start: (machine) => startRows(machine, bug),
  };
}

function loadState(machine: Machine, bug: RowBug): State {
  const state = machine.load() as State | undefined;
  if (state === undefined) {
    const rows = { users: {}, notes: {} };
    return { rows, lastId: { users: 0, notes: 0 }, credit: fullCredit, charged: 0 };
  }
  const { lastId } = state;
  if (lastId.users > 0) lastId.users += gap;
  if (lastId.notes > 0) lastId.notes += gap;
  if (bug === 'refills') state.credit = fullCredit;
  if (bug === 'doubles') state.charged *= 2;
  if (bug === 'reuses' && lastId.users > 2 * gap) lastId.users = gap;
  return state;
}

function startRows(machine: Machine, bug: RowBug): Program {
  const state = loadState(machine, bug);
  const lastEarlierUser = state.lastId.users;
  const create = (table: Table, { text = null, owner }: JsonObject): Json => {
    const id = ++state.lastId[table];
    const isOwned = typeof owner === 'number' && { isOwned: owner in state.rows.users };
    const row = { id, link: `/${table}/${id}`, text, ...isOwned };
    state.rows[table][id] = row;
    return table === 'users' ? row : { ...row, credit: --state.credit, charged: ++state.charged };
  };
  const update = (table: Table, id: string, { text = null }: JsonObject): Json | undefined => {
    const row = state.rows[table][id];
    const isNewUser = table === 'users' && lastEarlierUser > 0 && Number(id) > lastEarlierUser;
    if (row === undefined || (bug === 'freezes' && isNewUser)) return undefined;
    state.rows[table][id] = { ...row, text };
    return state.rows[table][id];
  };
  return {
    respond({ method, path: [resource, id], body }) {
      // The placeholder of `authors` misleads dtest, which sends the numbers of notes for users.
      const table = resource === 'notes' ? 'notes' : 'users';
      let result: Json | undefined;
      if (method === 'POST') result = create(table, body);
      else if (id === undefined) result = Object.values(state.rows[table]);
      else result = method === 'PUT' ? update(table, id, body) : state.rows[table][id];
      if (method !== 'GET') machine.write(state);
      return result === undefined ? { status: 404, body: null } : { status: 200, body: result };
    },
  };
}
