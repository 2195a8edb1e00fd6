import { replaceFiles } from './published-files.js';

await import('./main.js');
replaceFiles();
