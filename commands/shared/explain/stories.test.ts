// Each NAME.timeline in testing/stories/ is a small run, and NAME.story is all that dtest says about it.
// `npm run stories` rewrites the stories, so that a change shows as a diff that a person can judge.
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tellRecordedStory } from './testing/recorded-story.ts';

const directory = join(import.meta.dirname, 'testing/stories');

it.each(readdirSync(directory).filter((name) => name.endsWith('.timeline')))(
  '%s gives its recorded story',
  async (name) => {
    const story = await tellRecordedStory(readFileSync(join(directory, name), 'utf8'));
    const path = join(directory, name.replace('.timeline', '.story'));
    if (process.env.DTEST_UPDATE === '1') writeFileSync(path, story);
    expect(story).toBe(readFileSync(path, 'utf8'));
  },
);
