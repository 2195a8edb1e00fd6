unknown: no write ever succeeded (91 failed, 0 unknown); most common error: not the primary
part       linearizable is valid: all 87 operations on 2 keys are linearizable as register
part       recovery is valid: read succeeded after the last fault; 2 keys were read on n1, n2, n3
part       vacuity is unknown
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 87 }, nodes: { n1: 26, n2: 31, n3: 30 }, idleNodes: [ { node: 'n1', unserved: [ 'writes' ], error: 'not the primary' }, { node: 'n2', unserved: [ 'writes' ], error: 'not the primary' }, { node: 'n3', unserved: [ 'writes' ], error: 'not the primary' } ]
tried      read (owed)
not tried  faults: none were injected
not tried  write (owed): it never succeeded; most common error: not the primary
load       durationMs: 5983.68, loadMs: 5963.68, ok: 81, fail: 91, info: 0, refused: 91, p99: 22.72
