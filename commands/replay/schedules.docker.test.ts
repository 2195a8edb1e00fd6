import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';
import { testSchedules } from '../testing/schedules.ts';

skipReportsInFile();
await testSchedules('docker', 2);
