import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { readTextFile } from '../../core/host/text-file.ts';

/** Programs that start the node elsewhere or as another user, and so outside its namespace. */
const launchers = /(^|[\s/;&|(])(docker|docker-compose|podman|nerdctl|sudo|ssh|systemd-run)\s/;
const shellShebang = /^#!.*\b(?:ba|da|k|z)?sh\b/;
const maxScriptBytes = 100_000;

/**
 * Returns the program, such as `docker` or `sudo`, through which a command starts its node, if any.
 * The shell scripts that the command names are searched too, relative to `directory`.
 */
export function findLauncher(command: string, directory: string): string | undefined {
  const words = command.split(/[\s;&|()'"]+/).filter((word) => word !== '');
  const scripts = words.map((word) => readShellScript(resolve(directory, word)));
  return launchers.exec([command, ...scripts].join('\n'))?.[2];
}

/** Returns a script without its comments, or an empty string for any other path. */
function readShellScript(path: string): string {
  try {
    const stats = statSync(path);
    if (!stats.isFile() || stats.size > maxScriptBytes) return '';
    const text = readTextFile(path);
    const isScript = path.endsWith('.sh') || shellShebang.test(text);
    return isScript ? text.replaceAll(/(^|\s)#.*/g, '$1') : '';
  } catch {
    // Most words of a command are not paths.
    return '';
  }
}
