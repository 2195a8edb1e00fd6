import { defineChecker, defineSystem, defineWorkload, generators, http, operationsOf } from 'dtest';

const { eachWorker, phases, stateful, untilOk } = generators;

const traffic = stateful({
  init: { created: [] as number[], nextId: 1 },
  next({ created, nextId }, { rng }) {
    const isNew = created.length === 0 || rng.float() < 0.05;
    const op = isNew
      ? { op: 'create', key: nextId, value: null }
      : { op: 'deposit', key: rng.pick(created.slice(-5)), value: nextId };
    return { op, state: { created, nextId: nextId + 1 } };
  },
  update: (state, { op, phase, key }) =>
    op === 'create' && phase === 'ok'
      ? { ...state, created: [...state.created, Number(key)] }
      : state,
});

const accountsExist = defineChecker({
  name: 'accounts-exist',
  check(history) {
    const refused = operationsOf(history).find(({ complete }) => complete?.value === false);
    if (refused === undefined) return { valid: true, summary: 'no deposit was refused' };
    return { valid: false, summary: `account ${refused.invoke.key} was created and then missing` };
  },
});

const deposits = defineWorkload({
  name: 'deposits',
  operations: ['create', 'deposit', 'statement'],
  reads: ['statement'],
  generator: () => traffic,
  finalGenerator(_options, history) {
    const creations = operationsOf(history).filter(({ invoke }) => invoke.op === 'create');
    const keys = creations.map(({ invoke }) => Number(invoke.key));
    return eachWorker(phases(keys.map((key) => untilOk({ op: 'statement', key, value: null }))));
  },
  checker: accountsExist,
  finalState({ results, operations }) {
    const statements = new Map(results.map(({ key, value }) => [key, value as number[]]));
    for (const { invoke, complete } of operations) {
      if (invoke.op !== 'deposit' || complete?.value !== true) continue;
      if (statements.get(invoke.key)?.includes(Number(invoke.value)) === false) {
        return `account ${invoke.key} lacks the acknowledged deposit ${Number(invoke.value)}`;
      }
    }
    return true;
  },
});

export default defineSystem({
  name: 'ledger',
  command: 'node ledger-server.js',
  nodes: 1,
  settings: { saving: ['first', 'later'] },
  env: ({ host, port, dataDir, settings }) => ({
    HOST: host,
    PORT: port,
    DATA_DIR: dataDir,
    SAVING: settings.saving,
  }),
  client: http({
    create: 'PUT /accounts/{key}',
    deposit: 'POST /accounts/{key}/deposits/{value} -> accepted',
    statement: 'GET /accounts/{key} -> deposits',
  }),
  workloads: [deposits],
});
