// cspell:ignore fsecret fetc fpasswd بالعالم Bücher
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isThorough } from '../../../core/testing/tries.ts';
import { isAllowedHost, isLoopback, isSameOrigin, createCsrfToken } from './guard.ts';
import { entryId, parseEntryId } from './paths.ts';
import { sampleEvents, sampleStore } from './testing/sample-store.ts';
import { serverOf, serveSampleStore } from './testing/served-store.ts';
import { calmPlan } from '../../../runner/testing/finished-run.ts';

const { store, request, requestDeletion, follow } = await serveSampleStore();

describe('the list', () => {
  it('shows the newest first, fifty at a time, and filters', async () => {
    for (let number = 0; number < 60; number++) {
      store.run({
        number,
        system: number % 3 === 0 ? 'paxos' : 'raft',
        valid: number === 7 ? 'invalid' : 'valid',
      });
    }
    const first = await request('/');
    expect(first.status).toBe(200);
    expect(first.text.match(/<tr><td><input/gu)?.length).toBe(50);
    expect(first.text).toContain('page 1 of 2');
    expect(first.text.indexOf('2026-01-03')).toBeLessThan(first.text.indexOf('2026-01-02'));
    const invalid = await request('/?verdict=invalid&system=raft');
    expect(invalid.text).toContain('1 of 60');
    const day = await request('/?from=2026-01-02&to=2026-01-02');
    expect(day.text).toContain('24 of 60');
    expect((await request('/?page=99')).text).toContain('page 2 of 2');
    expect((await request('/?page=-1&from=x&verdict=%00')).status).toBe(200);
  });

  it('distinguishes a run in progress from one that died', async () => {
    const going = store.run({ finished: false, system: 'etcd', number: 900 });
    const dead = store.run({ finished: false, system: 'etcd', number: 901 });
    store.setOwner(dead, 'killed');
    const { text } = await request('/?system=etcd');
    expect(text).toMatch(new RegExp(`${going}[^]*?● running`, 'u'));
    expect(text).toMatch(new RegExp(`${dead}[^]*?– unfinished`, 'u'));
  });

  it.each([
    ['test.json', '{"schema":1,"plan":'],
    ['test.json', '[]'],
    ['results.json', '{"valid":'],
  ])('says why the %s of a run cannot be read', async (file, content) => {
    const id = store.run({ finished: false, workload: 'torn' });
    store.file(`${id}/${file}`, content);
    expect((await requestDeletion(id)).status).toBe(409);
    store.setOwner(id, 'killed');
    const { text } = await request(`/run/${id}`);
    expect(text).toContain('– broken');
    expect(text).toMatch(new RegExp(`class="reason value">.*${file}`, 'u'));
    expect(text).not.toContain('running');
  });

  it('links a campaign and its saved runs in both directions', async () => {
    const id = store.run({ workload: 'found' });
    const campaign = 'campaign/2026-02-01T00-00-00.000';
    const test = JSON.parse(readFileSync(join(store.path, id, 'test.json'), 'utf8')) as object;
    const facts = { campaign: `elsewhere/store/${campaign}` };
    store.file(`${id}/test.json`, { ...test, facts });
    const examples = [
      { seed: 5, reason: 'a stale read', path: `store/${id}` },
      { seed: 6, reason: 'not saved', path: null },
    ];
    store.file(`${campaign}/campaign.json`, {
      seeds: '1..9',
      command: 'dtest',
      combinations: [{ workload: 'found', words: [] }],
    });
    store.file(`${campaign}/summary.json`, {
      valid: 'invalid',
      reason: 'two failed',
      failures: [{ examples }],
      combinations: [{ system: 'raft' }],
    });
    const { text } = await request(`/run/${campaign}`);
    expect(text).toContain(`<a class="value" href="/run/${id}">`);
    expect(text).toContain('seed 5: a stale read');
    expect(text).not.toContain('not saved');
    expect((await request(`/run/${id}`)).text).toContain(`href="/run/${campaign}"`);
    const beside = await request(`/run/campaign/${id}/report.html`);
    expect(beside.headers.location).toBe(`/run/${id}/file/report.html`);
    const back = await request(`/run/found-raft/${campaign}/summary.html`);
    expect(back.headers.location).toBe(`/run/${campaign}/file/summary.html`);
    expect((await request(`/run/${id}`)).text).toContain('The report of its campaign refers');
    const archive = (await request(`/run/${campaign}/zip`)).body.toString('latin1');
    for (const file of [`${campaign}/summary.json`, `${id}/history.jsonl`])
      expect(archive).toContain(`/${file}`);
    expect((await request('/?system=raft&workload=found')).text).toContain(`/run/${campaign}`);
  });

  it('shows a result with any name, and its whole command', async () => {
    const system = `Bücher #1 ${'long '.repeat(8)}store`;
    const id = store.run({ system, workload: 'w'.repeat(150), number: 702 });
    const { text } = await request(`/?system=${encodeURIComponent(system)}`);
    const address = /href="(\/run\/[^"]+)"/u.exec(text)![1]!;
    expect(decodeURIComponent(address)).toBe(`/run/${id}`);
    expect((await request(address)).text).toContain('--seed 702</code>');
    expect((await request(`${address}/zip`)).status).toBe(200);
  });

  it('shows new and changed results immediately', async () => {
    const id = store.run({ system: 'new', reason: 'first words', number: 700 });
    expect((await request('/?system=new')).text).toContain('first words');
    store.finish(id, { valid: 'invalid', reason: 'other words, and longer' });
    expect((await request('/?system=new')).text).toContain('other words');
  });

  it.runIf(isThorough)('handles a thousand runs on repeated requests', async () => {
    using many = sampleStore();
    for (let number = 0; number < 1000; number++) many.run({ number });
    await using own = await serverOf(many);
    for (let time = 0; time < 3; time++) {
      const answer = await fetch(own.url);
      expect(await answer.text()).toContain('page 1 of 20');
    }
  });
});

describe('no path escapes the store', () => {
  it.each([
    'file/../../../etc/passwd',
    'file/../test.json',
    'file/%2e%2e/%2e%2e/secret',
    'file/..%2f..%2f..%2fsecret',
    'file/%252e%252e/secret',
    'file//etc/passwd',
    'file/%2fetc%2fpasswd',
    'file/test.json%00.png',
    'file/%',
    'file/nodes',
    'file/leak',
    'file/leaks/secret',
    'file/',
    'file/..\\..\\secret',
  ])('%s', async (way) => {
    const id = store.run({ number: 800, system: 'paths' });
    store.file('secret', 'SECRET');
    for (const [name, to] of [
      [`${id}/leak`, join(store.path, 'secret')],
      [`${id}/leaks`, store.path],
    ] as const) {
      if (!existsSync(join(store.path, name))) store.link(name, to);
    }
    mkdirSync(join(store.path, id, 'nodes'), { recursive: true });
    const answer = await request(`/run/${id}/${way}`);
    expect([301, 400, 404]).toContain(answer.status);
    expect(answer.text).not.toContain('SECRET');
    expect(answer.text).not.toContain('root:');
  });

  it('through a name, a timestamp or a symbolic link', async () => {
    const id = store.run({ number: 801, system: 'paths' });
    store.link('latest', id);
    store.link('register-paths/linked', '/etc');
    for (const path of [
      '/run/../secret',
      '/run/latest/test.json',
      '/run/register-paths/linked',
      '/run/register-paths/..',
      '/run/.git/x',
    ]) {
      expect((await request(path)).status).toBe(404);
    }
    // The HTTP server may reject an encoded dot segment before dtest sees it.
    expect([400, 404]).toContain((await request('/run/%2e%2e/store')).status);
    expect((await request('/')).text).not.toContain('linked');
  });

  it('for any name', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        const id = parseEntryId(text);
        if (id === null) return;
        expect(join('/store', id.name, id.timestamp).split('/')).toEqual([
          '',
          'store',
          id.name,
          id.timestamp,
        ]);
      }),
    );
    expect(entryId('..', 'x')).toBeNull();
    expect(entryId('a', undefined)).toBeNull();
  });
});

describe('values are never markup', () => {
  const hostile = [
    '<script>alert(1)</script>',
    '"><img src=x onerror=alert(1)>',
    '\u0000\u0007\u202Egnp.exe',
    '../../../etc/passwd',
    'مرحبا بالعالم',
    "'; DROP TABLE runs; --",
  ].join(' ');

  it('in any string of a run', async () => {
    const id = store.run({ number: 850, system: 'hostile', reason: hostile });
    const plan = {
      ...calmPlan,
      workload: hostile,
      system: hostile,
      world: 'sim',
      settings: { bug: hostile },
    };
    store.file(`${id}/test.json`, {
      schema: 1,
      name: hostile,
      startedAt: hostile,
      command: hostile,
      plan,
    });
    const pages = await Promise.all(
      [
        '/',
        `/run/${id}`,
        '/trends',
        `/?system=${encodeURIComponent(hostile)}`,
        `/trends?figure=${encodeURIComponent(hostile)}`,
      ].map((each) => request(each)),
    );
    for (const { status, text } of pages) {
      expect(status).toBe(200);
      expect(text).not.toContain('<script>alert');
      expect(text).not.toContain('<img src=x');
      expect(text).not.toMatch(/[\u0000\u0007\u202E]/u);
    }
    expect(pages[0]?.text).toContain('مرحبا');
  });

  it('and a 10 MB value is truncated', async () => {
    const id = store.run({
      number: 851,
      system: 'large',
      reason: `<b>${'x'.repeat(10_000_000)}`,
    });
    for (const path of ['/', `/run/${id}`]) {
      const { text } = await request(path);
      expect(text.length).toBeLessThan(200_000);
    }
  });

  it('including a history file, which is served as sandboxed text', async () => {
    const id = store.run({ number: 852, system: 'text' });
    store.file(`${id}/history.jsonl`, '<script>alert(1)</script>\n');
    store.file(`${id}/report.html`, '<script>fetch("/")</script>');
    const history = await request(`/run/${id}/file/history.jsonl`);
    expect(history.headers['content-type']).toBe('text/plain; charset=utf-8');
    expect(history.headers['x-content-type-options']).toBe('nosniff');
    expect(history.headers['content-security-policy']).toContain('sandbox');
    const report = await request(`/run/${id}/file/report.html`);
    expect(report.headers['content-security-policy']).toContain('sandbox allow-scripts');
    expect(report.headers['content-security-policy']).not.toContain('allow-same-origin');
  });

  it('and malformed directories are listed or skipped without errors', async () => {
    store.file('odd/2026-01-01T00-00-00.000/test.json', 'no json');
    store.file('odd/2026-01-01T00-00-00.001/test.json', 'null');
    store.file('odd/2026-01-01T00-00-00.002/bench.json', '{"cells": 7}');
    store.file('odd/2026-01-01T00-00-00.003/campaign.json', '[]');
    store.file('odd/2026-01-01T00-00-00.004/nothing', '');
    store.file('odd/2026-01-01T00-00-00.005/test.json', '{"plan": []}');
    store.file(
      'odd/2026-01-01T00-00-00.005/results.json',
      '{"valid": "maybe", "stats": {"byOp": 3}}',
    );
    expect((await request('/')).status).toBe(200);
    for (let last = 0; last <= 5; last++) {
      const { status } = await request(`/run/odd/2026-01-01T00-00-00.00${last}`);
      expect(status).toBe(last === 4 ? 404 : 200);
    }
  });
});

describe('every page', () => {
  it('has a policy that forbids inline code', async () => {
    const { headers, text } = await request('/');
    const policy = String(headers['content-security-policy']);
    expect(policy).toContain("default-src 'none'");
    expect(policy).not.toContain('unsafe');
    const tags = text.replaceAll(/"[^"]*"/gu, '""');
    expect(tags).not.toMatch(/<style|<[^>]*\s(?:on\w+|style)=/u);
    expect(headers['x-frame-options']).toBe('DENY');
  });

  it('is rejected for a foreign host name (DNS rebinding)', async () => {
    for (const host of [
      'evil.example',
      'evil.example:7878',
      '127.0.0.1.evil.example',
      '192.168.0.1',
    ]) {
      const { status, text } = await request('/', { headers: { host } });
      expect([400, 421]).toContain(status);
      expect(text).not.toContain('<table');
    }
    expect((await request('/', { headers: { host: 'localhost' } })).status).toBe(200);
  });
});

describe('access control', () => {
  it.each([
    ['127.0.0.1:80', false, true],
    ['127.8.8.8', false, true],
    ['[::1]:7878', false, true],
    ['localhost', false, true],
    ['LOCALHOST:1', false, true],
    ['localhost.evil', false, false],
    ['127.0.0.1@evil', false, false],
    ['10.0.0.1', false, false],
    ['10.0.0.1', true, true],
    ['[fe80::1]:80', true, true],
    ['build.example', true, true],
    ['evil.example', true, false],
    ['', true, false],
  ])('host %s, remote access %s: %s', (host, remote, wanted) => {
    expect(isAllowedHost(host, { hostname: 'build.example', remote })).toBe(wanted);
  });

  it('only local addresses are loopback', () => {
    expect(['127.0.0.1', '::1', 'localhost'].every(isLoopback)).toBe(true);
    const others = ['0.0.0.0', '::', '192.168.0.1', 'example.org', '127.evil', '128.0.0.1', ''];
    expect(others.some(isLoopback)).toBe(false);
  });

  it('only same-origin pages can change anything', () => {
    const own = { host: '127.0.0.1:1', origin: 'http://127.0.0.1:1', fetchSite: 'same-origin' };
    expect(isSameOrigin(own)).toBe(true);
    expect(isSameOrigin({ ...own, fetchSite: undefined })).toBe(true);
    expect(isSameOrigin({ ...own, origin: undefined })).toBe(false);
    expect(isSameOrigin({ ...own, origin: 'null' })).toBe(false);
    expect(isSameOrigin({ ...own, origin: 'http://127.0.0.1:2' })).toBe(false);
    expect(isSameOrigin({ ...own, fetchSite: 'cross-site' })).toBe(false);
  });

  it('a token matches only itself', () => {
    const token = createCsrfToken();
    expect(token.matches(token.text)).toBe(true);
    for (const other of ['', undefined, createCsrfToken().text, `${token.text}0`]) {
      expect(token.matches(other)).toBe(false);
    }
  });
});

describe('deleting', () => {
  it('accepts the form of a same-origin page and removes the directory', async () => {
    const id = store.run({ number: 990, system: 'gone' });
    expect((await requestDeletion(id)).status).toBe(303);
    expect(existsSync(join(store.path, id))).toBe(false);
    expect((await request(`/run/${id}`)).status).toBe(404);
  });

  it.each([
    ['by a link', { method: 'GET', body: '' }],
    ['from another page', { headers: { origin: 'http://evil.example' } }],
    ['with an empty origin', { headers: { origin: '' } }],
    ['from a page of another site', { headers: { 'sec-fetch-site': 'cross-site' } }],
    ['without the token', { body: '' }],
  ])('is rejected %s', async (_, changes) => {
    const id = store.run({ number: 991, system: 'kept' });
    expect([403, 404]).toContain((await requestDeletion(id, changes)).status);
    expect(existsSync(join(store.path, id))).toBe(true);
  });

  it.each([
    [
      'a malformed form',
      400,
      { 'content-type': 'multipart/form-data; boundary=x' },
      'no boundary at all',
    ],
    ['an oversized body', 413, {}, `token=${'x'.repeat(10_000)}`],
  ])('is rejected with %s', async (_, status, headers, body) => {
    const id = store.run({ number: 993, system: 'kept' });
    const sent = { headers: { ...headers, 'content-length': String(body.length) }, body };
    expect((await requestDeletion(id, sent)).status).toBe(status);
    expect(existsSync(join(store.path, id))).toBe(true);
  });

  it('keeps a run in progress', async () => {
    const id = store.run({ number: 992, system: 'busy', finished: false });
    expect((await requestDeletion(id)).status).toBe(409);
    expect(existsSync(join(store.path, id))).toBe(true);
  });
});

describe('a run', () => {
  it('is downloaded as a zip without following symbolic links', async () => {
    const id = store.run({ number: 950, system: 'zip', events: sampleEvents(2000) });
    store.link(`${id}/leak`, '/etc/hostname');
    const { status, headers, body } = await request(`/run/${id}/zip`);
    expect(status).toBe(200);
    expect(headers['content-disposition']).toMatch(
      /^attachment; filename\*=UTF-8''register-zip-[\w.-]+\.zip$/u,
    );
    expect(body.subarray(0, 4).toString('latin1')).toBe('PK\u0003\u0004');
    const names = body.toString('latin1');
    for (const file of ['test.json', 'results.json', 'history.jsonl'])
      expect(names).toContain(`/${file}`);
    expect(names).not.toContain('leak');
  });

  it('that was killed is not said to be free of violations', async () => {
    const id = store.run({ number: 952, events: sampleEvents(20), finished: false });
    store.setOwner(id, 'killed');
    let text = '';
    for await (text of follow(id)) expect(text).not.toContain('no violation');
    expect(text).toContain('"valid":"unknown","summary":"it ended without a verdict"');
  });

  it('is followed until it ends', async () => {
    const id = store.run({
      number: 951,
      system: 'live',
      events: sampleEvents(2000),
      finished: false,
    });
    let text = '';
    for await (text of follow(id)) {
      if (text.includes('"state":"running"') && !existsSync(join(store.path, id, 'results.json'))) {
        store.finish(id, { valid: 'invalid', reason: 'a stale read' });
      }
    }
    expect(text).toContain('"ok":1000');
    expect(text).toContain('"perSecond":500');
    expect(text).toContain('"summary":"a stale read"');
    expect(text).toMatch(/event: end\n/u);
  });
});
