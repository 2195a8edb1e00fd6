import { existsSync, realpathSync } from 'node:fs';
import type { VolumeModel } from './model.ts';

/** Docker's default capabilities, and those that databases need to lock memory or set priorities. */
const confinedCapabilities = new Set([
  ...['AUDIT_WRITE', 'CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'MKNOD'],
  ...['NET_BIND_SERVICE', 'NET_RAW', 'SETFCAP', 'SETGID', 'SETPCAP', 'SETUID', 'SYS_CHROOT'],
  ...['IPC_LOCK', 'SYS_NICE', 'SYS_RESOURCE'],
]);

/** Whether a capability gives a container no control over the host or over dtest's link rules. */
export function isConfinedCapability(name: string): boolean {
  return confinedCapabilities.has(name.toUpperCase().replace(/^CAP_/, ''));
}

/** Whether a mount is the socket of a container engine, which controls the host even if read-only. */
export function isEngineSocket({ type, source = '', target }: VolumeModel): boolean {
  if (type !== 'bind') return false;
  const paths = [source, target, existsSync(source) ? realpathSync(source) : source];
  return paths.some((path) => /\/(?:docker|podman|containerd)(?:\.raw)?\.sock$/.test(path));
}
