import express from 'express';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const log = (error) => process.stderr.write(`${error.message}\n`);
pool.on('error', log).on('connect', (db) => db.on('error', log));

/** Runs a handler in a transaction. A handler that returns nothing refuses the request. */
const transact = (handle) => async (request, response) => {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    const result = await handle(db, request.params);
    await db.query('COMMIT');
    db.release();
    response.status(result === undefined ? 409 : 200).json(result);
  } catch (error) {
    db.release(true);
    throw error;
  }
};

async function order(db, { name }) {
  const taken = await db.query(
    'UPDATE products SET stock = stock - 1 WHERE name = $1 AND stock > 0',
    [name],
  );
  if (taken.rowCount === 0) return undefined;
  return (await db.query('INSERT INTO orders (product) VALUES ($1) RETURNING id', [name])).rows[0];
}

async function cancel(db, { id }) {
  const { rows } = await db.query('SELECT product FROM orders WHERE id = $1', [id]);
  if (rows.length === 0) return undefined;
  await db.query('DELETE FROM orders WHERE id = $1', [id]);
  await db.query('UPDATE products SET stock = stock + 1 WHERE name = $1', [rows[0].product]);
  return { id };
}

express()
  .post('/products/:name/orders', transact(order))
  .delete('/orders/:id', transact(cancel))
  .listen(process.env.PORT, '127.0.0.1');
