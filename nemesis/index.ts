import type { Nemesis } from '../core/faults/nemesis.ts';
import { type CompleteNemesis, completeNemesis } from '../core/faults/complete-nemesis.ts';
import { ambush } from './ambush.ts';
import { clock } from './clock.ts';
import { congestion } from './congestion.ts';
import { corrupt } from './corrupt.ts';
import { disk } from './disk.ts';
import { flaky } from './flaky.ts';
import { kill } from './kill.ts';
import { limit } from './limit.ts';
import { membership } from './membership.ts';
import { partition } from './partition.ts';
import { pause } from './pause.ts';
import { deletePod, evict } from './pods.ts';
import { power } from './power.ts';
import { reset } from './reset.ts';
import { restart } from './restart.ts';
import { starve } from './starve.ts';
import { duplicate, statement } from './statement.ts';
import { stop } from './stop.ts';
import { transfer } from './transfer.ts';
import { unreachable } from './unreachable.ts';
import { upgrade } from './upgrade.ts';
import { wallClock } from './wall-clock.ts';
import { wipe } from './wipe.ts';

const declared: Readonly<Record<string, Nemesis>> = {
  partition,
  kill,
  pause,
  restart,
  power,
  clock,
  [wallClock.name]: wallClock,
  disk,
  flaky,
  membership,
  transfer,
  ambush,
  corrupt,
  wipe,
  congestion,
  reset,
  unreachable,
  starve,
  limit,
  stop,
  upgrade,
  [deletePod.name]: deletePod,
  evict,
  statement,
  duplicate,
};

/** All built-in nemeses by name. */
export const nemeses: Readonly<Record<string, CompleteNemesis>> = Object.fromEntries(
  Object.entries(declared).map(([name, nemesis]) => [name, completeNemesis(nemesis)]),
);
