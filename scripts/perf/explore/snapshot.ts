// Measures comparing and restoring three small tables, alone and beside 200 tables with a million rows.
import { SqlSnapshot } from '../../../commands/explore/snapshot/sql.ts';
import { schema, startServer } from '../../../commands/explore/testing/ticket-system.ts';
import { mysql, postgres } from '../../../index.ts';
import { openDatabase } from '../../../systems/databases/database-client.ts';
import { median } from '../statistics.ts';

const maxMs = 50;
const rows = { postgres: 'generate_series(1, 5000) AS seq', mysql: 'seq_1_to_5000' };
const writes = `UPDATE shows SET sold = 2; INSERT INTO sales (id) VALUES ('a'); INSERT INTO audit (sale) VALUES ('a')`;

for (const protocol of ['postgres', 'mysql'] as const) {
  await using resources = new AsyncDisposableStack();
  const url = await startServer({ postgres, mysql }[protocol](), resources);
  const open = () => resources.use(openDatabase(protocol, url));
  const client = open();
  await client.query(schema);
  for (const tables of [0, 200]) {
    for (let at = 0; at < tables; at++) {
      await client.query(`CREATE TABLE other_${at} AS SELECT seq FROM ${rows[protocol]}`);
    }
    let startMs = performance.now();
    const snapshot = await SqlSnapshot.take(protocol, open());
    const first = `the snapshot took ${Math.round(performance.now() - startMs)} ms`;
    const timesMs: number[] = [];
    while (timesMs.length < 200) {
      await client.query(writes);
      startMs = performance.now();
      if ((await snapshot.listChanges()).length !== 3) throw new Error('expected 3 changed rows');
      await snapshot.restore();
      timesMs.push(performance.now() - startMs);
    }
    const each = `${median(timesMs).toFixed(1)} ms per case (limit: ${maxMs} ms)`;
    process.stdout.write(`${protocol}, ${tables} other tables: ${each}; ${first}\n`);
    if (median(timesMs) > maxMs) process.exitCode = 1;
  }
}
