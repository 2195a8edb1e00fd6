// Node.js reports the unhandled rejections of every context on the one `process`, after the real callback
// in which they happened. A promise's prototype tells whose it is.

type Handler = (reason: unknown, promise: unknown) => void;

const handlers = new WeakMap<object, Handler>();
let isListening = false;
let wasUsed = false;

/** Routes the unhandled rejections of a context's promises to the handler. */
export function routeRejections(promisePrototype: object, handler: Handler): void {
  handlers.set(promisePrototype, handler);
}

/**
 * Must be called whenever code of a node runs. The listener stays only while that happens, because a test
 * runner ignores rejections for which another listener exists.
 */
export function listenForRejections(): void {
  wasUsed = true;
  if (isListening) return;
  isListening = true;
  process.on('unhandledRejection', onRejection);
  process.on('rejectionHandled', ignore);
  setImmediate(stopIfUnused);
}

function stopIfUnused(): void {
  if (wasUsed) setImmediate(stopIfUnused);
  else {
    isListening = false;
    process.off('unhandledRejection', onRejection);
    process.off('rejectionHandled', ignore);
  }
  wasUsed = false;
}

/** Without a listener, Node.js prints a warning if a reported rejection is handled later. */
const ignore = (): void => undefined;

function onRejection(reason: unknown, promise: Promise<unknown>): void {
  for (let each: unknown = promise; each !== null; each = Object.getPrototypeOf(each)) {
    const handler = handlers.get(each as object);
    if (handler === undefined) continue;
    handler(reason, promise);
    return;
  }
  if (process.listenerCount('unhandledRejection') === 1) throw reason;
}
