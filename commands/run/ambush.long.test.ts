import { testAmbushes } from '../testing/ambushes.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';

testAmbushes('local', runWithoutReports);
