import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';

/**
 * The wall clock of a command that tests a subject. Until it is disposed of, it replaces `setTimeout` and
 * `performance.now`, and advances only with the virtual time of the command's clusters. A time limit, a grace
 * period or a budget for shrinking therefore ends at the same point on every machine.
 */
export class CommandClock implements Disposable {
  #elapsedMs = 0;

  constructor() {
    const originMs = Math.ceil(performance.now());
    performance.now = () => originMs + this.#elapsedMs;
    mock.timers.enable({ apis: ['setTimeout'] });
    // Otherwise a named import from `node:timers/promises` would keep the real function.
    syncBuiltinESMExports();
  }

  get elapsedMs(): number {
    return this.#elapsedMs;
  }

  advance(durationMs: number): void {
    this.#elapsedMs += durationMs;
    mock.timers.tick(durationMs);
  }

  [Symbol.dispose](): void {
    mock.timers.reset();
    syncBuiltinESMExports();
    // The real method is inherited.
    Reflect.deleteProperty(performance, 'now');
  }
}
