import { restoreFiles } from './published-files.js';

restoreFiles();
