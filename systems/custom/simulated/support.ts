import { findGoCommand } from '../clients/program.ts';
import type { SystemDefinition } from '../definition.ts';
import { toDirectCommand } from '../node-commands.ts';
import { hasFunctionClient } from './functions.ts';

/** Why a system cannot be simulated, as a clause; null if it can. */
export function whyNotSimulated(
  definition: SystemDefinition<unknown>,
  hasFile: boolean,
): string | null {
  const { command, go, roles = {} } = definition;
  const parts = Object.values(roles);
  if (
    (command ?? go) === undefined &&
    (parts.length === 0 ||
      parts.some((role) => (role.command ?? role.go ?? role.database) === undefined))
  )
    return 'its definition has no `command`, and the simulator does not run images; add one, or use --world docker';
  const obstacle = findObstacle(definition, hasFile);
  return obstacle === null ? null : `${obstacle}, or use --world local`;
}

function findObstacle(definition: SystemDefinition<unknown>, hasFile: boolean): string | null {
  const { client, go, commands, roles = {} } = definition;
  if (hasFunctionClient(definition) && !hasFile)
    return 'its client consists of functions, which the simulator loads from a file, but it was passed as a value; pass the path of a system file';
  const isGoTool = 'kind' in client && client.kind === 'program' && client.command[0] === 'go';
  if (isGoTool && findGoCommand(client) === undefined)
    return "its client would run the Go toolchain; write it as program(['go', 'run', './client']), with any flags in GOFLAGS";
  if (go !== undefined && commands?.some((line) => toDirectCommand(line) === null) === true)
    return 'its `commands` need a shell, which a program in `go` does not get; begin each with {program} or with variables, and use no other shell syntax';
  const [role] = Object.entries(roles).find(([, each]) => each.database !== undefined) ?? [];
  return role === undefined
    ? null
    : `its role ${role} is a \`database\`, which dtest prepares over real sockets; give it a \`command\` instead`;
}
