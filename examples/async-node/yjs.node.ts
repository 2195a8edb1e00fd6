// A Yjs document on each node. Updates are broadcast, and state vectors repair what was lost.
//
//   dtest campaign --systems ./yjs.node.ts --workloads set --stale-reads allow --time 3s --rate 30
//
// `--set clientId=fixed` plants a known misuse: a node that lost an update in a power failure reuses its ID.
import { defineNode } from 'dtest';
import * as Y from 'yjs';

type Message = { readonly update: Uint8Array } | { readonly vector: Uint8Array };

export default defineNode<unknown, Message>({
  name: 'yjs',
  operations: ['read', 'add'],
  settings: { clientId: ['fresh', 'fixed'] },
  main(env) {
    const doc = new Y.Doc();
    for (const update of env.log.records) Y.applyUpdate(doc, update as Uint8Array);
    if (env.settings.clientId === 'fixed') doc.clientID = env.nodes.indexOf(env.self) + 1;
    const broadcast = (message: Message): void => {
      for (const peer of env.peers) env.send(peer, message);
    };
    let saved: Promise<void> | undefined;
    doc.on('update', (update: Uint8Array, origin: unknown) => {
      saved = env.log.append(update);
      if (origin === null) broadcast({ update });
    });
    env.onMessage((from, message) => {
      if ('update' in message) Y.applyUpdate(doc, message.update, from);
      else env.send(from, { update: Y.encodeStateAsUpdate(doc, message.vector) });
    });
    setInterval(() => broadcast({ vector: Y.encodeStateVector(doc) }), 500);
    env.serve(async ({ op, key, value }) => {
      const list = doc.getArray(String(key));
      if (op === 'add') list.push([value]);
      const elements = list.toArray();
      await saved;
      return elements;
    });
  },
});
