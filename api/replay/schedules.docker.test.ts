import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';
import { testSchedules } from '../testing/schedules.ts';

skipReportsInFile();
testSchedules('docker', 2);
