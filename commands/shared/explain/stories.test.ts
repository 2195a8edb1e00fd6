// Each NAME.timeline in testing/stories/ is a small run, and NAME.story is all that dtest says about it.
// `npm run stories` rewrites the stories, so that a change shows as a diff that a person can judge.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'vitest';
import { expectStory } from '../../../core/testing/expect-story.ts';
import { tellRecordedStory } from './testing/recorded-story.ts';

const directory = join(import.meta.dirname, 'testing/stories');

it.each(readdirSync(directory).filter((name) => name.endsWith('.timeline')))(
  '%s gives its recorded story',
  async (name) => {
    const story = await tellRecordedStory(readFileSync(join(directory, name), 'utf8'));
    expectStory(story, join(directory, name.replace('.timeline', '.story')));
  },
);
