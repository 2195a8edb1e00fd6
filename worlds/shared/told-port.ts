import type { Settings } from '../../core/options/settings.ts';
import type { Launch, NodeConfig } from '../../core/system/system.ts';

/** Whether a node's command, environment or files have any of its ports. */
export function isToldItsPort(launch: Launch, config: NodeConfig, settings: Settings): boolean {
  const texts = [
    ...launch.command(config, settings),
    ...Object.values(launch.environment?.(config, settings) ?? {}),
    ...Object.values(launch.files?.(config, settings) ?? {}),
  ];
  const ports = Object.values(config.listen).map(({ port }) => String(port));
  return texts.some((text) => ports.some((port) => text.includes(port)));
}
