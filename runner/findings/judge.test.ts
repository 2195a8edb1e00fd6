import { expect, it } from 'vitest';
import { rngOf } from '../../core/math/rng.ts';
import type { SystemTraits } from '../../core/system/system.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { nemeses } from '../testing/finished-run.ts';
import { judge } from './judge.ts';
import type { Observation } from './observation.ts';

/** A fault that lasts two seconds. */
function createWindow(name: string, target: string, beginNs: number): FaultWindow {
  const [fault = '', variant] = name.split(':');
  const counts = { dropped: null, impaired: null, tally: null, reportsEffect: false };
  const times = { beginNs, activeNs: beginNs, healNs: beginNs + 2e9, endNs: beginNs + 3e9 };
  return { faultId: 0, fault, variant, targets: [target], ...times, ...counts };
}

function judgeUnder(
  seen: Observation,
  windows: FaultWindow[],
  traits: SystemTraits,
  isSimulated: boolean,
) {
  const plan = { settings: {}, ...(isSimulated && { hasOpaqueNodes: true as const }) };
  return judge(seen, { plan, system: { traits }, nemeses, windows });
}

const crash = {
  kind: 'crash',
  node: 'n1',
  startNs: 5e9,
  atNs: 10e9,
  code: 2,
  lines: ['gap'],
} as const;
const outage = { kind: 'outage', scope: 'node', isLasting: true } as const;

it.each<[string, Observation, string, beginS: number, string]>([
  ['a crash', crash, 'disk:slow', 9, 'violation'],
  ['a crash', crash, 'disk:full', 9, 'excused'],
  ['a crash of a later process', crash, 'disk:full', 1, 'doubt'],
  ['a crash of a later process', crash, 'limit:memory', 1, 'violation'],
  ['a crash', crash, 'wall-clock', 9, 'doubt'],
  ['a refused start', { ...crash, startObstacle: 'no peer' }, 'partition', 9, 'excused'],
  [
    'a panic just after a start',
    { ...crash, startObstacle: 'no peer', hasPanickedInService: true },
    'partition',
    9,
    'doubt',
  ],
  ['an outage in real time', { ...outage, isLasting: false }, 'kill', 1, 'doubt'],
  ['an outage', outage, 'wall-clock', 1, 'doubt'],
  ['a deadlock', { ...outage, isDeadlock: true }, 'wall-clock', 1, 'violation'],
  ['an outage of the whole cluster', { ...outage, scope: 'cluster' }, 'wipe', 1, 'doubt'],
])('judges %s (case %#)', (...[, seen, fault, beginS, status]) => {
  const windows = [createWindow(fault, 'n1', beginS * 1e9)];
  expect(judgeUnder(seen, windows, {}, false).status).toBe(status);
});

it('under random faults, a finding is excused exactly if its excuse occurred', () => {
  const names = [...nemeses.values()].flatMap(({ name, variants }) =>
    variants.map((variant) => `${name}:${variant}`),
  );
  const excused = new Set<string>();
  for (let seed = 1; seed <= 3000; seed++) {
    const rng = rngOf(seed, 'findings');
    const windows = Array.from({ length: seed % 7 }, () => {
      const window = createWindow(rng.pick(names), rng.pick(['n1', 'n2']), 14e9 * rng.float());
      const { activeNs: _, ...notInjected } = window;
      return rng.float() < 0.2 ? notInjected : window;
    });
    const mustSurvive = ['wipe', 'corrupt', 'disk', 'limit'].filter(() => rng.float() < 0.2);
    const isSimulated = rng.float() < 0.5;
    const failedCall = isSimulated && rng.float() < 0.5 ? 'fsync failed' : undefined;

    const occurred = windows.filter(
      (each) => 'activeNs' in each && !mustSurvive.includes(each.fault),
    );
    const earlier = occurred.filter(({ beginNs }) => beginNs <= crash.atNs);
    const losesData = ({ fault }: FaultWindow) => fault === 'wipe' || fault === 'corrupt';
    const failsProcess = ({ fault, variant, targets, healNs }: FaultWindow) => {
      if (targets[0] !== crash.node) return false;
      if (fault === 'disk' && isSimulated) return failedCall !== undefined;
      return (
        (fault === 'limit' || (fault === 'disk' && variant !== 'slow')) && healNs! > crash.startNs
      );
    };
    const mayFail = earlier.some((each) => losesData(each) || failsProcess(each));
    const cases: [Observation, boolean][] = [
      [{ ...crash, failedCall }, mayFail],
      [{ ...crash, kind: 'logged-failure', failedCall }, mayFail],
      [
        { kind: 'two-leaders', atNs: crash.atNs, hasCommitted: false, areClaimsNew: false },
        earlier.some(losesData),
      ],
      [{ kind: 'diverged-replicas', atNs: crash.atNs, isLasting: false }, earlier.some(losesData)],
      [{ kind: 'exception' }, occurred.some(losesData)],
      [{ ...outage, isLasting: isSimulated }, occurred.some(losesData)],
      [{ ...outage, scope: 'cluster' }, false],
      [{ kind: 'anomaly' }, false],
      [{ kind: 'incomplete-check' }, false],
    ];
    for (const [seen, hasExcuse] of cases) {
      const { status } = judgeUnder(seen, windows, { mustSurvive }, isSimulated);
      expect(status === 'excused', `${seen.kind} in seed ${seed}`).toBe(hasExcuse);
      if (hasExcuse) excused.add(seen.kind);
    }
  }
  expect(excused.size).toBe(6);
});
