// `EventTarget` and `AbortController`. The real ones report errors and time out in dtest's own process.

type Listener = ((event: Event) => unknown) | { handleEvent(event: Event): unknown };

interface ListenerOptions {
  readonly once?: boolean;
  readonly signal?: EventTarget;
}

class Event {
  readonly type: string;
  readonly cancelable: boolean;
  target: EventTarget | null = null;
  defaultPrevented = false;
  cancelBubble = false;

  constructor(type: string, { cancelable = false } = {}) {
    this.type = type;
    this.cancelable = cancelable;
  }

  preventDefault(): void {
    this.defaultPrevented = this.cancelable;
  }

  stopPropagation(): void {
    // An event of Node.js has only one target.
  }

  stopImmediatePropagation(): void {
    this.cancelBubble = true;
  }
}

class CustomEvent extends Event {
  readonly detail: unknown;

  constructor(
    type: string,
    options: { readonly detail?: unknown; readonly cancelable?: boolean } = {},
  ) {
    super(type, options);
    this.detail = options.detail ?? null;
  }
}

class EventTarget {
  readonly #listeners = new Map<string, Map<Listener, ListenerOptions>>();

  addEventListener(type: string, listener: Listener, given?: ListenerOptions | boolean): void {
    const options = typeof given === 'object' ? given : {};
    const listeners = this.#listeners.get(type) ?? new Map<Listener, ListenerOptions>();
    if (listeners.has(listener) || (options.signal as AbortSignal | undefined)?.aborted === true)
      return;
    this.#listeners.set(type, listeners.set(listener, options));
    options.signal?.addEventListener('abort', () => listeners.delete(listener));
  }

  removeEventListener(type: string, listener: Listener): void {
    this.#listeners.get(type)?.delete(listener);
  }

  dispatchEvent(event: Event): boolean {
    Object.assign(event, { target: this, currentTarget: this });
    const listeners = this.#listeners.get(event.type) ?? new Map<Listener, ListenerOptions>();
    for (const [listener, { once }] of [...listeners]) {
      if (!listeners.has(listener) || event.cancelBubble) continue;
      if (once === true) listeners.delete(listener);
      try {
        if (typeof listener === 'function') listener.call(this, event);
        else listener.handleEvent(event);
      } catch (error) {
        process.nextTick(() => {
          throw error;
        });
      }
    }
    return !event.defaultPrevented;
  }
}

class AbortSignal extends EventTarget {
  aborted = false;
  reason: unknown;
  onabort: ((event: Event) => unknown) | null = null;

  constructor() {
    super();
    this.addEventListener('abort', (event) => this.onabort?.(event));
  }

  static abort(reason?: unknown): AbortSignal {
    return abort(new AbortSignal(), reason);
  }

  static timeout(delayMs: number): AbortSignal {
    const signal = new AbortSignal();
    const message = 'The operation was aborted due to timeout';
    setTimeout(() => abort(signal, new DOMException(message, 'TimeoutError')), delayMs);
    return signal;
  }

  static any(sources: Iterable<AbortSignal>): AbortSignal {
    const signal = new AbortSignal();
    for (const source of sources) {
      if (source.aborted) return abort(signal, source.reason);
      source.addEventListener('abort', () => abort(signal, source.reason));
    }
    return signal;
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }
}

function abort(
  signal: AbortSignal,
  reason: unknown = new DOMException('This operation was aborted', 'AbortError'),
): AbortSignal {
  if (!signal.aborted)
    Object.assign(signal, { aborted: true, reason }).dispatchEvent(new Event('abort'));
  return signal;
}

class AbortController {
  readonly signal = new AbortSignal();

  abort(reason?: unknown): void {
    abort(this.signal, reason);
  }
}

export const eventTargets = { Event, CustomEvent, EventTarget, AbortSignal, AbortController };
