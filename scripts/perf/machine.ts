import { availableParallelism, cpus, loadavg, platform, totalmem } from 'node:os';

/** Describes the hardware, platform and load of the machine on which a measurement is taken. */
export function describeMachine(): string {
  return [
    new Date().toISOString().slice(0, 10),
    cpus()[0]?.model.trim() ?? 'unknown',
    `${availableParallelism()} cores`,
    `${Math.round(totalmem() / 2 ** 30)} GB`,
    platform(),
    `Node.js ${process.version}`,
    `load ${(loadavg()[0] ?? 0).toFixed(1)} at the start`,
  ].join(', ');
}
