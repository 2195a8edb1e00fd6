// For `node --import`: adds one entry to the table of worlds, as an edit of its source would.
import { type WorldTraits, processTraits, worldTraits } from '../../../core/cluster/world-table.ts';

const plain: WorldTraits = {
  ...processTraits,
  module: new URL('plain-world.ts', import.meta.url),
  runsCommands: true,
  usesWorkDirectory: true,
  canProbeLinks: false,
  mechanisms: { kill: 'SIGKILL', pause: 'SIGSTOP and SIGCONT' },
};

Object.assign(worldTraits, { plain });
