import { execa } from 'execa';
import { join } from 'node:path';
import { tryParseJson } from '../../core/json.ts';
import { findConfigDirectory, getField, getText, readJson } from '../client-config.ts';

/** Credentials in the form of the Engine API's `X-Registry-Auth` header. Never print them. */
export type Credentials = { readonly serveraddress: string } & (
  | { readonly username: string; readonly password: string }
  | { readonly identitytoken: string }
);

/** The user's login to one registry. */
export interface Login {
  /** Absent if there is no login, or it could not be read. */
  readonly credentials?: Credentials;
  /** A sentence without secrets that says which login was used, for when the registry refuses. */
  readonly advice: string;
}

const hub = 'index.docker.io';
/** The key under which `docker login` stores the credentials for Docker Hub. */
const hubAddress = `https://${hub}/v1/`;
/** A helper may ask the user to unlock a keychain. */
const helperTimeoutMs = 60_000;

/**
 * Finds the login for an image's registry as the `docker` command does: in the registry's credential
 * helper, the default credential store, or `config.json` itself.
 */
export async function findLogin(
  reference: string,
  directory: string = findConfigDirectory(),
): Promise<Login> {
  const registry = findRegistry(reference);
  const server = registry === hub ? hubAddress : registry;
  const command = registry === hub ? 'docker login' : `docker login ${registry}`;
  const path = join(directory, 'config.json');
  const config = readJson(path);
  const helper = getText(config, 'credHelpers', server) ?? getText(config, 'credsStore');
  const source = helper === undefined ? path : `docker-credential-${helper}`;
  const found =
    helper === undefined ? readStored(config, registry, server) : await askHelper(source, server);
  if (found === undefined) {
    return { advice: `${source} has no login for ${registry}; if one is needed, run ${command}.` };
  }
  if ('failure' in found) {
    return { advice: `No login was sent, because ${source} ${found.failure}.` };
  }
  return {
    credentials: found,
    advice: `The login from ${source} was sent; if it has expired, run ${command}.`,
  };
}

/** The first part of a reference is a registry only if it looks like a host name. */
function findRegistry(reference: string): string {
  const [first = '', ...rest] = reference.split('/');
  const isHost = rest.length > 0 && (first === 'localhost' || /[.:A-Z]/.test(first));
  return isHost && first !== 'docker.io' ? first : hub;
}

function readStored(config: unknown, registry: string, server: string): Credentials | undefined {
  // Old versions of Docker used URLs as keys.
  const keys = Object.keys(getField(config, 'auths') ?? {});
  const key = [server, ...keys].find(
    (each) => keys.includes(each) && each.replace(/^https?:\/\//, '').split('/')[0] === registry,
  );
  if (key === undefined) return undefined;
  const entry = getField(config, 'auths', key);
  const token = getText(entry, 'identitytoken');
  if (token !== undefined) return { serveraddress: server, identitytoken: token };
  const decoded = Buffer.from(getText(entry, 'auth') ?? '', 'base64').toString();
  const [, username = getText(entry, 'username'), password = getText(entry, 'password')] =
    /^([^:]+):(.*)$/s.exec(decoded) ?? [];
  if (username === undefined || password === undefined) return undefined;
  return { serveraddress: server, username, password };
}

/** The helper's output may contain secrets, so no part of it goes into a failure. */
async function askHelper(
  program: string,
  server: string,
): Promise<Credentials | { readonly failure: string } | undefined> {
  const result = await execa(program, ['get'], {
    input: server,
    reject: false,
    timeout: helperTimeoutMs,
  });
  if (result.code === 'ENOENT') return { failure: 'is not on PATH' };
  if (result.timedOut) return { failure: `did not answer within ${helperTimeoutMs / 1000} s` };
  if (result.failed) {
    if (result.stdout.includes('credentials not found')) return undefined;
    return { failure: `failed (${result.exitCode ?? result.signal ?? result.code ?? ''})` };
  }
  const answer = tryParseJson(result.stdout);
  if (answer === undefined) return { failure: 'did not print JSON' };
  const username = getText(answer, 'Username');
  const secret = getText(answer, 'Secret');
  if (username === undefined || secret === undefined) return undefined;
  return username === '<token>'
    ? { serveraddress: server, identitytoken: secret }
    : { serveraddress: server, username, password: secret };
}
