// A ledger: accounts with the IDs of their deposits. Environment: PORT, HOST, DATA_DIR, SAVING.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const { PORT, HOST, DATA_DIR = '.', SAVING } = process.env;
const journal = join(DATA_DIR, 'journal');
const accounts = new Map();

function apply([account, deposit]) {
  if (deposit === undefined) accounts.set(account, accounts.get(account) ?? []);
  else accounts.get(account)?.push(deposit);
}

/** With SAVING=later, a crash loses the deposits of the last second although they were acknowledged. */
function record(entry) {
  const save = () => appendFileSync(journal, `${JSON.stringify(entry)}\n`);
  if (SAVING === 'later' && entry.length > 1) setTimeout(save, 1000);
  else save();
  apply(entry);
}

const lines = existsSync(journal) ? readFileSync(journal, 'utf8').split('\n').slice(0, -1) : [];
for (const line of lines) apply(JSON.parse(line));

function serve({ method, url }) {
  const [, , account, , deposit] = url.split('/');
  if (method === 'GET') return { deposits: accounts.get(account) ?? [] };
  if (method === 'POST' && !accounts.has(account)) return { accepted: false };
  record(method === 'PUT' ? [account] : [account, Number(deposit)]);
  return { accepted: true };
}

createServer((request, response) => {
  request.resume();
  response.end(JSON.stringify(serve(request)));
}).listen(Number(PORT), HOST);
