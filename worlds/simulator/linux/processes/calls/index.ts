// The system calls of a process. These add to ../../calls/, and replace the calls that need to know
// about threads, signals or other processes. A call that is in none of the groups is refused by name.
import { allowProbes } from '../../calls/absent.ts';
import { commonCalls, makeCall } from '../../calls/index.ts';
import { getCallName } from '../../calls/numbers.ts';
import type { Call, Calls } from '../state.ts';
import { aioCalls } from './aio.ts';
import { epollCalls } from './epoll.ts';
import { eventCalls } from './event-counter.ts';
import { fileCalls } from './files.ts';
import { flaggedTransferCalls } from './flagged-transfers.ts';
import { interfaceCalls } from './interfaces.ts';
import { machineCalls } from './machine.ts';
import { memoryCalls } from './memory.ts';
import { pollCalls } from './poll.ts';
import { processCalls } from './processes.ts';
import { signalCalls } from './signals.ts';
import { streamCalls } from './streams.ts';
import { timerCalls } from './timers.ts';

const split = (names: string): string[] => names.trim().split(/\s+/);

const simulated: Calls = {
  ...commonCalls,
  ...aioCalls,
  ...epollCalls,
  ...eventCalls,
  ...fileCalls,
  ...flaggedTransferCalls,
  ...interfaceCalls,
  ...machineCalls,
  ...memoryCalls,
  ...pollCalls,
  ...processCalls,
  ...signalCalls,
  ...streamCalls,
  ...timerCalls,
};

/** These return 0, since they change nothing on a machine with one processor and no swap. */
const harmless = split(`
  sched_setaffinity sched_setparam sched_setscheduler sched_getscheduler sched_get_priority_min
  sched_get_priority_max ioprio_set ioprio_get mlock2 membarrier`);

function createCall(name: string): Call {
  if (harmless.includes(name)) return () => 0;
  return allowProbes(name, simulated[name] ?? ((process, args) => makeCall(process, name, args)));
}

const calls = new Map<number, Call>();

export function findCall(number: number): Call {
  let call = calls.get(number);
  if (call === undefined) {
    call = createCall(getCallName(number));
    calls.set(number, call);
  }
  return call;
}
