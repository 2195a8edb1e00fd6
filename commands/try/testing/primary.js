// A primary with backups that speak a line protocol: `node primary.js PORT [PRIMARY_PORT]`. A backup
// joins once, and exits if the primary is not up. Each node keeps its data in its working directory,
// and exits after a connection without a request. With FORWARD=1, a backup forwards requests, and
// words the responses in its own way. With DROP=1, it responds to a write as the primary does, and
// ignores it.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';

const [port, primary] = process.argv.slice(2).map(Number);
const state = existsSync('state.json')
  ? JSON.parse(readFileSync('state.json', 'utf8'))
  : { backups: [], values: {} };
const save = () => writeFileSync('state.json', JSON.stringify(state));

function send(to, line, timeoutMs = 300) {
  return new Promise((resolve, reject) => {
    const socket = connect(to, '127.0.0.1').setTimeout(timeoutMs, () => socket.destroy());
    let response = '';
    socket.on('data', (data) => (response += data));
    socket.on('error', reject).on('close', () => resolve(response.trim()));
    socket.write(`${line}\n`);
  });
}

async function serve([verb, key, value]) {
  if (primary !== undefined && ['SET', 'GET'].includes(verb)) {
    if (process.env.DROP === '1' && verb === 'SET') return 'entry 9';
    if (process.env.FORWARD !== '1') return `NOT_LEADER ${primary}`;
    const response = await send(primary, `${verb} ${key} ${value}`, 5000).catch(
      () => 'unreachable',
    );
    return `the leader says: ${response.replace('holds', 'has')}`;
  }
  if (verb === 'GET')
    return key in state.values ? `${key} holds ${state.values[key]}.` : `${key} is empty`;
  if (verb === 'JOIN') state.backups.push(Number(key));
  else state.values[key] = value;
  save();
  if (verb === 'SET')
    await Promise.allSettled(state.backups.map((to) => send(to, `COPY ${key} ${value}`)));
  return `entry ${Object.keys(state.values).length}`;
}

if (primary !== undefined && !existsSync('state.json'))
  await send(primary, `JOIN ${port}`).then(save);
createServer((socket) => {
  socket.on('error', () => undefined);
  socket.on('end', () => socket.bytesRead === 0 && process.exit(1));
  socket.once('data', async (line) =>
    socket.end(`${await serve(String(line).trim().split(' '))}\n`),
  );
}).listen(port, '127.0.0.1');
