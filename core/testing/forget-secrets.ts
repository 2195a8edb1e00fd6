/* Runs before each test file. Files share a process, and the secrets of one would be masked in the next. */
import { forgetSecrets } from '../secrets/mask.ts';

forgetSecrets();
