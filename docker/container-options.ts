import type Docker from 'dockerode';
import type { Container, HealthCheck } from '../core/system/container.ts';

/** Converts the settings that nodes and companions have in common to Docker API options. */
export function toCreateOptions(container: Container): Docker.ContainerCreateOptions {
  const {
    entrypoint,
    command,
    user,
    cwd: directory,
    healthCheck,
    stopSignal,
    platform,
  } = container;
  return {
    ...(platform === undefined ? {} : { platform }),
    // The API takes an empty list for "not set", and a list with an empty string for "none".
    ...(entrypoint === undefined
      ? {}
      : { Entrypoint: entrypoint.length === 0 ? [''] : [...entrypoint] }),
    ...(command === undefined ? {} : { Cmd: [...command] }),
    ...(user === undefined ? {} : { User: user }),
    ...(directory === undefined ? {} : { WorkingDir: directory }),
    ...(stopSignal === undefined ? {} : { StopSignal: stopSignal }),
    ...(healthCheck === undefined ? {} : { Healthcheck: toHealthConfig(healthCheck) }),
  };
}

/** Converts the common settings that belong in the API's `HostConfig`. */
export function toHostConfig(container: Container): Docker.HostConfig {
  const { tmpfs = [], capabilities = [], limits = {} } = container;
  const inMemory = tmpfs.map((entry) => {
    const [path = '', options = ''] = entry.split(':');
    return [path, options] as const;
  });
  return {
    Tmpfs: Object.fromEntries(inMemory),
    CapAdd: [...capabilities],
    Ulimits: Object.entries(limits).map(([name, { soft, hard }]) => ({
      Name: name,
      Soft: soft,
      Hard: hard,
    })),
  };
}

function toHealthConfig(check: HealthCheck): Docker.HealthConfig {
  const toNanoseconds = (ms: number): number => Math.round(ms * 1e6);
  return {
    Test: [...check.test],
    Interval: toNanoseconds(check.intervalMs),
    Timeout: toNanoseconds(check.timeoutMs),
    StartPeriod: toNanoseconds(check.startPeriodMs),
    Retries: check.retries,
  };
}
