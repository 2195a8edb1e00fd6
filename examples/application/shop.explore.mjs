import { defineSystem, postgres } from 'dtest';

export default defineSystem({
  name: 'shop',
  roles: {
    db: postgres({ setup: './schema.sql' }),
    web: {
      nodes: 1,
      command: 'node server.mjs',
      env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db.url }),
    },
  },
});

export const scenarios = {
  orders: {
    async prepare({ web, db }) {
      await db.query("INSERT INTO products VALUES ('lamp', 2)");
      return (await web.request('POST /products/lamp/orders')).body;
    },
    requests: {
      order: ({ web }) => web.request('POST /products/lamp/orders'),
      cancel: ({ web }, order) => web.request(`DELETE /orders/${order.id}`),
    },
    atomic: ['order', 'cancel'],
  },
};
