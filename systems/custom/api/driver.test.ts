import { expect, it } from 'vitest';
import { isAccepted } from '../../../core/api/description.ts';
import { toAnswer } from './driver.ts';

const addresses = ['10.0.0.1:80', '10.0.0.2:80'];

it('links to different nodes are alike, and those to other servers are not', () => {
  const links = [...addresses, '10.0.0.1:8080', '110.0.0.1:80'].map((each) => `http://${each}/1`);
  const { body } = toAnswer({ status: 200, text: JSON.stringify(links), headers: {} }, addresses);
  expect(body).toEqual(['http://node.invalid/1', 'http://node.invalid/1', ...links.slice(2)]);
});

it('status 303 accepts a write, and names its object', () => {
  const answer = toAnswer({ status: 303, text: '', headers: { location: '/notes/7' } }, addresses);
  expect([isAccepted(answer), answer.createdId]).toEqual([true, '7']);
  expect(isAccepted({ ...answer, status: 302 })).toBe(false);
});
