// A primary and a standby on one journal. A node opens its port only once it holds the lock.
import { readlinkSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { open as openDisk } from './disk.js';

const pollIntervalMs = 100;

export async function open(object, config) {
  await acquireLock(config.sharedDir);
  return openDisk(object, { ...config, dataDir: config.sharedDir });
}

/** Each holder creates the next numbered link to its process ID, after the previous one has died. */
async function acquireLock(directory) {
  for (let generation = 0; ; generation++) {
    const path = join(directory, `lock-${generation}`);
    try {
      symlinkSync(String(process.pid), path);
      return;
    } catch (error) {
      if (error.code !== 'EEXIST') throw error;
    }
    while (isAlive(Number(readlinkSync(path)))) await sleep(pollIntervalMs);
  }
}

function isAlive(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
