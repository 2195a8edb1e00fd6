// The files of /proc and /sys that describe the machine, for every guest. Servers read them to size
// their buffers or to warn about a setting, so the values are mostly the defaults of Linux 6.1.
// cspell:ignore intvl pgpgin npgpgout npswpin npswpout npgfault npgmajfault
import { procPath, sysPath } from '../../../../core/host/platform.ts';

export const memoryBytes = 8 * 2 ** 30;
export const mounts = '/dev/root / ext4 rw,relatime 0 0';

const kilobytes = memoryBytes / 1024;
const memoryFields = {
  MemTotal: kilobytes,
  MemFree: kilobytes / 2,
  MemAvailable: kilobytes / 2,
  Buffers: 0,
  Cached: 0,
  SwapTotal: 0,
  SwapFree: 0,
};

/** By their names for `sysctl`. */
const settings = {
  'fs.aio-max-nr': 65_536,
  'fs.aio-nr': 0,
  'fs.file-max': 1_048_576,
  'fs.file-nr': '1024\t0\t1048576',
  'fs.nr_open': 1_048_576,
  'fs.pipe-max-size': 1_048_576,
  'kernel.cap_last_cap': 40,
  'kernel.core_pattern': 'core',
  'kernel.ngroups_max': 65_536,
  'kernel.osrelease': '6.1.0',
  'kernel.ostype': 'Linux',
  'kernel.pid_max': 4_194_304,
  'kernel.threads-max': 63_000,
  'kernel.version': '#1',
  'net.core.rmem_default': 212_992,
  'net.core.rmem_max': 212_992,
  'net.core.somaxconn': 4096,
  'net.core.wmem_default': 212_992,
  'net.core.wmem_max': 212_992,
  'net.ipv4.ip_local_port_range': '32768\t60999',
  'net.ipv4.tcp_fastopen': 0,
  'net.ipv4.tcp_fin_timeout': 60,
  'net.ipv4.tcp_keepalive_intvl': 75,
  'net.ipv4.tcp_keepalive_probes': 9,
  'net.ipv4.tcp_keepalive_time': 7200,
  'net.ipv4.tcp_max_syn_backlog': 4096,
  'net.ipv4.tcp_rmem': '4096\t131072\t6291456',
  'net.ipv4.tcp_wmem': '4096\t16384\t4194304',
  'vm.dirty_background_ratio': 10,
  'vm.dirty_ratio': 20,
  'vm.max_map_count': 65_530,
  'vm.mmap_min_addr': 65_536,
  'vm.overcommit_memory': 1,
  'vm.overcommit_ratio': 50,
  'vm.swappiness': 60,
  'vm.zone_reclaim_mode': 0,
};

/** Returns the content of each file by its path, without the final newline. */
export function listConstantFiles(hostname: string): Record<string, string> {
  const settingFiles = Object.entries({ ...settings, 'kernel.hostname': hostname }).map(
    ([name, value]) => [procPath(`sys/${name.replaceAll('.', '/')}`), String(value)] as const,
  );
  return {
    ...Object.fromEntries(settingFiles),
    [procPath('cmdline')]: 'root=/dev/root',
    [procPath('diskstats')]: '8 0 root 0 0 0 0 0 0 0 0 0 0 0',
    [procPath('filesystems')]: '\text4',
    [procPath('loadavg')]: '0.00 0.00 0.00 1/1 1',
    [procPath('meminfo')]: Object.entries(memoryFields)
      .map(([name, size]) => `${name}: ${size} kB`)
      .join('\n'),
    [procPath('mounts')]: mounts,
    [procPath('swaps')]: 'Filename\tType\tSize\tUsed\tPriority',
    [procPath('version')]: 'Linux version 6.1.0',
    [procPath('vmstat')]: 'pgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0',
    [sysPath('dev/block/0:1/queue/logical_block_size')]: '512',
    [sysPath('dev/block/0:1/queue/physical_block_size')]: '512',
    [sysPath('devices/system/clocksource/clocksource0/current_clocksource')]: 'tsc',
  };
}
