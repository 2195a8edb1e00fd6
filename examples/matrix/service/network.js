import { json } from 'node:stream/consumers';

// An import would also load the WebSocket client, which slows every start.
const { request } = process.getBuiltinModule('node:http');

const timeoutMs = 500;

/** Sends a message to a peer, and resolves with its reply. */
export function send(url, message) {
  return new Promise((resolve, reject) => {
    const call = request(`${url}/peer`, { method: 'POST', timeout: timeoutMs }, (response) => {
      if (response.statusCode === 200) resolve(json(response));
      else call.destroy(new Error(`status ${response.statusCode}`));
    });
    call.on('timeout', () => call.destroy(new Error('timed out')));
    call.on('error', reject);
    call.end(JSON.stringify(message));
  });
}

let lastTick = 0;

/** Returns a unique timestamp. The nodes share a machine, and therefore its monotonic clock. */
export function nextTimestamp({ index, peers }) {
  lastTick = Math.max(lastTick + 1, Number(process.hrtime.bigint() / 1000n));
  return lastTick * (peers.length + 1) + index;
}
