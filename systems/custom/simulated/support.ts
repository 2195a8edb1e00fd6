import { findGoCommand } from '../clients/program.ts';
import type { SystemDefinition } from '../definition.ts';
import { toDirectCommand } from '../node-commands.ts';
import { parseSetupStep } from './setup-commands.ts';

/** Why a system cannot be simulated, as a clause; null if it can. */
export function whyNotSimulated(definition: SystemDefinition<unknown>): string | null {
  const { command, go, roles = {} } = definition;
  const parts = Object.values(roles);
  if (
    (command ?? go) === undefined &&
    (parts.length === 0 ||
      parts.some((role) => (role.command ?? role.go ?? role.database) === undefined))
  )
    return 'its definition has no `command`, and the simulator does not run images; add one, or use --world docker';
  const obstacle = findObstacle(definition);
  return obstacle === null ? null : `${obstacle}, or use --world local`;
}

function findObstacle({
  client,
  go,
  tls,
  setup,
  commands,
  roles = {},
}: SystemDefinition<unknown>): string | null {
  const remedy = 'describe its requests with http(), grpc(), tcp(), resp() or program()';
  if (!('kind' in client)) {
    if (Object.keys(client).length > 0)
      return `its client consists of functions, which need real sockets; ${remedy}`;
  } else if (
    client.kind === 'program' &&
    client.command[0] === 'go' &&
    findGoCommand(client) === undefined
  ) {
    return "its client would run the Go toolchain; write it as program(['go', 'run', './client']), with any flags in GOFLAGS";
  } else if (client.kind === 'text' && client.protocol === 'shell') {
    return `its client is a subprocess, which needs real sockets; ${remedy}`;
  }
  if (tls !== undefined)
    return "the TLS handshake of dtest's clients does not repeat from a seed; remove `tls`";
  const step = typeof setup === 'object' && setup.find((line) => parseSetupStep(line) === null);
  if (typeof step === 'string')
    return `its \`setup\` runs "${step}", but the simulator supports only sleep and simple requests with curl there; make it a function that calls node.request(…)`;
  if (go !== undefined && commands?.some((line) => toDirectCommand(line) === null) === true)
    return 'its `commands` need a shell, which a program in `go` does not get; begin each with {program} or with variables, and use no other shell syntax';
  const [role] = Object.entries(roles).find(([, each]) => each.database !== undefined) ?? [];
  return role === undefined
    ? null
    : `its role ${role} is a \`database\`, which dtest prepares over real sockets; give it a \`command\` instead`;
}
