import { existsSync } from 'node:fs';
import type { Address } from '../../core/cluster/cluster.ts';

/** One port of a load balancer and its backends. */
export interface Route {
  readonly listen: Address;
  readonly backends: readonly Address[];
}

/**
 * A third-party load balancer. It runs in a directory with its configuration in `balancer.conf`,
 * and logs the backend of each connection or request as one line, to standard output or
 * `backends.log`.
 */
export interface BalancerProgram {
  readonly command: readonly string[];
  /** The signal that stops it with a complete log. */
  readonly signal: string;
  /** The Debian packages that provide it. */
  readonly packages: string;
  config(routes: readonly Route[], isHttp: boolean): string;
}

export function formatAddress({ host, port }: Address): string {
  return `${host}:${port}`;
}

/** Checks backends five times per second, and retries only if the connection failed. */
const haproxy: BalancerProgram = {
  command: ['haproxy', '-db', '-f', 'balancer.conf'],
  signal: 'TERM',
  packages: 'haproxy',
  config: (routes, isHttp) => `
global
  maxconn 2000
defaults
  mode ${isHttp ? 'http' : 'tcp'}
  log stdout format raw local0
  log-format %si:%sp
  option logasap
  option redispatch 1
  timeout connect 1s
  timeout client 1h
  timeout server 1h
  default-server check inter 200ms fall 3 rise 2 on-marked-down shutdown-sessions
${routes.map(haproxyRoute).join('')}`,
};

function haproxyRoute({ listen, backends }: Route): string {
  return `listen port${listen.port}
  bind ${formatAddress(listen)}
  balance leastconn
${backends.map((each, at) => `  server backend${at} ${formatAddress(each)}\n`).join('')}`;
}

/** Where distributions install the TCP module. Other builds link it statically. */
const streamModules = ['lib', 'lib64'].map(
  (lib) => `/usr/${lib}/nginx/modules/ngx_stream_module.so`,
);

// Retries are off: nginx would repeat a PUT that may have taken effect, and a duplicated write is
// not linearizable.
const nginxHttp = `http {
  ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((each) => `${each}_temp_path .;`).join(' ')}
  proxy_http_version 1.1;
  proxy_buffering off;
  proxy_request_buffering off;
  client_max_body_size 0;
  proxy_next_upstream off;`;

/** Has no active health checks: a backend is skipped for one second after a failure. */
const nginx: BalancerProgram = {
  command: ['nginx', '-p', '.', '-e', 'error.log', '-c', 'balancer.conf'],
  signal: 'QUIT',
  packages: 'nginx libnginx-mod-stream',
  config(routes, isHttp) {
    const module = isHttp ? undefined : streamModules.find((path) => existsSync(path));
    return `${module === undefined ? '' : `load_module ${module};`}
daemon off;
pid nginx.pid;
worker_shutdown_timeout 10ms;
events { worker_connections 4000; }
${isHttp ? nginxHttp : 'stream {'}
  proxy_connect_timeout 1s;
  log_format backend '$upstream_addr';
  access_log backends.log backend;
${routes.map((route) => nginxRoute(route, isHttp)).join('')}}
`;
  },
};

function nginxRoute({ listen, backends }: Route, isHttp: boolean): string {
  const name = `port${listen.port}`;
  const servers = backends.map((each) => `server ${formatAddress(each)} fail_timeout=1s;`);
  const pass = isHttp ? `location / { proxy_pass http://${name}; }` : `proxy_pass ${name};`;
  return `  upstream ${name} { least_conn; ${servers.join(' ')} }
  server { listen ${formatAddress(listen)}; ${pass} }
`;
}

export const balancerPrograms: Readonly<Record<string, BalancerProgram>> = { haproxy, nginx };
