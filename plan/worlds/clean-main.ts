// The program with which the watchdog removes the cluster of a dtest process that has ended.
import { loadWorld } from './worlds.ts';

const [name = '', deadOwner, deadRunId, ...record] = process.argv.slice(2);
const world = await loadWorld(name);
await world.clean({
  isAlive: (owner, runId) => owner !== deadOwner || runId !== deadRunId,
  includeKept: false,
  record: record.length === 0 ? undefined : record.join(''),
});
