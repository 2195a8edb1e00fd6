/** A port of one transport protocol. */
export interface Port {
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
}

/** A listening TCP socket or an unconnected UDP socket. */
export interface Listener extends Port {
  /** An IP address without brackets, or `*` for all addresses. */
  readonly host: string;
}

/** Prints the listeners of the shell's network namespace. Reading /proc/net/tcp takes much longer. */
export const listenersScript = 'ss -Hltun';

/** Parses the output of `listenersScript`. */
export function parseListeners(output: string): readonly Listener[] {
  const rows = output.matchAll(/^(tcp|udp)\s+\S+\s+\d+\s+\d+\s+(\S+):(\d+)\s/gm);
  return [...rows].map(([, protocol, address = '', port]) => {
    const host = address.replaceAll(/[[\]]|%.*|::ffff:/g, '');
    return {
      protocol: protocol === 'udp' ? 'udp' : 'tcp',
      host: ['0.0.0.0', '::'].includes(host) ? '*' : host,
      port: Number(port),
    };
  });
}

export function isSamePort(one: Port, other: Port): boolean {
  return one.protocol === other.protocol && one.port === other.port;
}

/** Whether a connection to `localhost` can reach the listener. */
export function isOnLoopback({ host }: Listener): boolean {
  return ['*', '127.0.0.1', '::1'].includes(host);
}
