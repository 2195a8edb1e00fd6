import { type CommandSpec, type CommandAction, type ServerInfo, replyWith } from './command.ts';
import { array, bulk, error, renderOk } from './reply-text.ts';

/** Commands for membership changes and leadership transfer. */
export const clusterCommands: Readonly<Record<string, CommandSpec>> = {
  members: { minArgs: 1, maxArgs: 100, run: (_client, args, server) => runMembers(args, server) },
  transfer: {
    minArgs: 1,
    maxArgs: 1,
    run: (_client, [to = '']) => ({
      kind: 'request',
      request: { op: 'transfer', to },
      render: renderOk,
    }),
  },
};

/** `MEMBERS GET` lists the members known to this node. `MEMBERS SET n1 n2 …` replaces them. */
function runMembers([verb = '', ...nodes]: readonly string[], server: ServerInfo): CommandAction {
  if (verb.toLowerCase() === 'get' && nodes.length === 0) {
    const known = server.members();
    if (known === null) return replyWith(error('ERR', 'the members of this cluster never change'));
    return replyWith(array(known.map((node) => bulk(node))));
  }
  if (verb.toLowerCase() === 'set' && nodes.length > 0) {
    return { kind: 'request', request: { op: 'members', nodes }, render: renderOk };
  }
  return replyWith(
    error('ERR', 'syntax error: expected MEMBERS GET, or MEMBERS SET with names of nodes'),
  );
}
