import { testHalf } from './testing/sample.ts';

await testHalf(0);
