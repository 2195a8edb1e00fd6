import { join } from 'node:path';
import { describeScenarios } from '../testing/scenario.ts';
import { raftText } from './testing/transcript-text.ts';

describeScenarios(join(import.meta.dirname, 'scenarios'), () => raftText);
