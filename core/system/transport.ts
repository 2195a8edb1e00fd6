import { oneOf } from '../options/setting-kinds.ts';
import type { SettingSpec } from '../options/settings.ts';

const names = ['tcp', 'grpc', 'http'] as const;

/** The transport between the nodes of a cluster. */
export type TransportName = (typeof names)[number];

export const defaultTransport: TransportName = 'tcp';

/** Also the flag `--transport`. */
export const transportSetting = {
  ...oneOf('transport', {
    summary: 'The transport between nodes: binary frames over TCP, gRPC, or JSON over HTTP.',
    values: names,
    default: defaultTransport,
  }),
  // Simulated machines have no sockets.
} as const satisfies SettingSpec;
