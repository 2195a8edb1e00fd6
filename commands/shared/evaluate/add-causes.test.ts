import { expect, it } from 'vitest';
import { historyOf } from '../../../core/history/history.ts';
import type { Results } from '../../../core/run/run.ts';
import { attachEvidence } from '../../../core/verdict/attach-evidence.ts';
import { getBundledParts } from '../../../plan/registry/parts.ts';
import type { Execution } from '../../../runner/execution.ts';
import { planCommand } from '../../testing/plans.ts';
import { addCauses } from './add-causes.ts';

function crash(cause: string, atNs: number) {
  const summary = `n1 exited: ${cause}`;
  return { kind: 'crash', status: 'violation', cause, summary, node: 'n1', log: [cause], atNs };
}

it('keeps the caveat on assumptions when an earlier bug takes the headline', () => {
  const summary = 'n1 exited: nil map';
  const part = attachEvidence(
    { checker: 'crashes', valid: 'invalid', summary },
    { kind: 'statement', cause: 'nil map' },
  );
  const results = {
    valid: 'invalid',
    reason: `outside assumptions (wipe): ${summary}`,
    verdict: { checker: 'run', valid: 'invalid', summary, parts: [part] },
    findings: [crash('nil map', 9e9), crash('bad index', 1e9)],
  } as unknown as Results;
  const execution = { history: historyOf([]), statusSamples: [], facts: {}, outside: ['wipe'] };
  const { reason } = addCauses(results, execution as unknown as Execution, {
    plan: planCommand('register --world sim'),
    system: getBundledParts('register', 'raft').system,
    logs: [],
    areLogsSaved: true,
  });
  expect(reason).toBe('outside assumptions (wipe): node crash: n1 exited: bad index');
});
