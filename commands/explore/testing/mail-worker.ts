// A worker that loads slowly, and then polls for letters to send.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

await sleep(3000);
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
for (;;) {
  await pool.query(
    "UPDATE letters SET sent = true WHERE NOT sent AND created < now() - interval '0.6 s'",
  );
  await sleep(100);
}
