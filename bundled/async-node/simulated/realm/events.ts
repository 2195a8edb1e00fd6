// The module `events`. It borrows the synchronous methods of the real emitter.
import type { EventEmitter } from 'node:events';
import type { Platform } from '../../platform.ts';
import { createRefused } from '../../program/refusals.ts';
import type { Host } from '../host.ts';
import { borrowMembers } from './borrow.ts';
import { createAbortError } from './timers.ts';

export function createEventsModule(
  { getModule }: Host,
  refuse: Platform['refuse'],
): typeof EventEmitter {
  const Original = getModule('events');
  // Older libraries call it without `new`, and copy the members of its prototype.
  function Emitter(this: EventEmitter, options?: { readonly captureRejections?: boolean }): void {
    if (options?.captureRejections === true) refuse('used captureRejections of an EventEmitter');
    Reflect.apply(Original, this, []);
  }
  Object.assign(
    Emitter.prototype as object,
    borrowMembers(Original.prototype, Object.keys(Original.prototype)),
    {
      // The warning about a leak would be that of dtest's own process.
      _maxListeners: Infinity,
      emit(this: EventEmitter, type: string, ...args: unknown[]): boolean {
        if (type === 'error' && args[0] instanceof Error && this.listenerCount(type) === 0)
          throw args[0];
        return Original.prototype.emit.call(this, type, ...args);
      },
    },
  );
  return Object.assign(
    Emitter,
    borrowMembers(Original, ['errorMonitor', 'captureRejectionSymbol', 'getEventListeners']),
    {
      EventEmitter: Emitter,
      defaultMaxListeners: 10,
      setMaxListeners: () => undefined,
      listenerCount: (emitter: EventEmitter, type: string) => emitter.listenerCount(type),
      once,
      getMaxListeners: (emitter: EventEmitter) => emitter.getMaxListeners(),
      init: Emitter,
      EventEmitterAsyncResource: createRefused('events.EventEmitterAsyncResource', refuse),
      on: createRefused('events.on', refuse),
      addAbortListener: createRefused('events.addAbortListener', refuse),
    },
  ) as unknown as typeof EventEmitter;
}

function once(
  source: EventEmitter | EventTarget,
  type: string,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<unknown[]> {
  const removals: (() => void)[] = [];
  const listen = (
    target: EventEmitter | EventTarget,
    name: string,
    act: (...args: unknown[]) => void,
  ): void => {
    const listener = (...args: unknown[]): void => {
      for (const remove of removals) remove();
      act(...args);
    };
    if ('on' in target) target.on(name, listener);
    else target.addEventListener(name, listener);
    removals.push(() =>
      'on' in target ? target.off(name, listener) : target.removeEventListener(name, listener),
    );
  };
  return new Promise((resolve, reject) => {
    if (signal?.aborted === true) throw createAbortError(signal.reason);
    listen(source, type, (...args) => resolve(args));
    if (type !== 'error' && 'on' in source) listen(source, 'error', reject);
    if (signal !== undefined)
      listen(signal, 'abort', () => reject(createAbortError(signal.reason)));
  });
}
