import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isAccepted } from '../../../core/api/description.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import type { Directory } from '../directory.ts';
import { createApiDriver, toAnswer } from './driver.ts';
import { loadApi } from './load.ts';

const root = createSuiteDirectory();

const addresses = ['10.0.0.1:80', '10.0.0.2:80'];

it('links to different nodes are alike, and those to other servers are not', () => {
  const links = [...addresses, '10.0.0.1:8080', '110.0.0.1:80'].map((each) => `http://${each}/1`);
  const { body } = toAnswer({ status: 200, text: JSON.stringify(links), headers: {} }, addresses);
  expect(body).toEqual(['http://node.invalid/1', 'http://node.invalid/1', ...links.slice(2)]);
});

it('an answer keeps its entity tag, and the headers that may name an object', () => {
  const headers = { etag: '"1"', 'x-version-id': 'v7', 'x-request-id': 'r9', server: 'shop' };
  expect(toAnswer({ status: 200, text: '', headers }, addresses).headers).toEqual({
    etag: '"1"',
    'x-version-id': 'v7',
  });
});

it.for<[string, unknown]>([
  ['<?xml version="1.0"?>\n<R xmlns="urn:r"><Id>7</Id><None/></R>\n', { Id: '7', None: '' }],
  ['<R><Item key="k"><N>1</N></Item></R>', { Item: [{ key: 'k', N: '1' }] }],
  ['<R><N>1</N><!-- <N>0</N> --><N>2</N></R>', { N: ['1', '2'] }],
  ['<R>&#34;&#x41;&amp;lt;<![CDATA[<&amp;>]]></R>', '"A&lt;<&amp;>'],
  ['<R><N>1</R>', '<R><N>1</R>'],
  ['<R/><S/>', '<R/><S/>'],
  ['<!DOCTYPE R [<!ENTITY e "x">]><R>&e;</R>', '<!DOCTYPE R [<!ENTITY e "x">]><R>&e;</R>'],
])('the XML %s has fields only if it is well-formed', ([text, expected]) => {
  const headers = { 'content-type': 'application/xml' };
  expect(toAnswer({ status: 200, text, headers }, addresses).body).toEqual(expected);
});

it('status 303 accepts a write, and names its object', () => {
  const answer = toAnswer({ status: 303, text: '', headers: { location: '/notes/7' } }, addresses);
  expect([isAccepted(answer), answer.createdId]).toEqual([true, '7']);
  expect(isAccepted({ ...answer, status: 302 })).toBe(false);
});

it.for([
  ['', 'application/json'],
  ['Content-Type: text/plain\n', 'text/plain'],
])('a command for curl has the type with which its body was sent: %j', async ([header, type]) => {
  writeFileSync(join(root, 'api.http'), `POST /notes\n${header}\n{"text": "a"}\n`);
  const driver = createApiDriver(await loadApi('api.http', root), {} as Directory, undefined);
  const words = driver.toCommand({ operation: 'POST /notes', args: { body: { text: 'a' } } });
  expect(words.filter((word) => word.startsWith('content-type'))).toEqual([
    `content-type: ${type}`,
  ]);
});
