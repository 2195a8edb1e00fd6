import { type RoleDefinition, defineSystem } from '../../../systems/custom/definition.ts';

export const schema = `
  CREATE TABLE IF NOT EXISTS orders (id bigint PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS charges (id bigint);
  CREATE TABLE IF NOT EXISTS jobs (id bigint);`;

/** Defines one process of `shop.ts`. */
export function defineShopRole(role: 'web' | 'worker', bug = 'none'): RoleDefinition {
  return {
    nodes: 1,
    clients: role === 'web',
    listens: role === 'web',
    command: [process.execPath, `${import.meta.dirname}/shop.ts`],
    env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db?.url, ROLE: role, BUG: bug }),
  };
}

export function defineShop(db: RoleDefinition, bug?: string) {
  return defineSystem({ name: 'shop', roles: { db, web: defineShopRole('web', bug) } });
}
