import { execa } from 'execa';
import { getOs } from '../../core/host/platform.ts';

/** Opens a file or URL with the desktop's default application. */
export async function openInBrowser(target: string): Promise<void> {
  const opener = getOs() === 'darwin' ? 'open' : 'xdg-open';
  await execa(opener, [target], { timeout: 5000 }).catch((cause: unknown) => {
    throw new Error(`${opener} could not open it; open it by hand: ${target}`, { cause });
  });
}
