// The files of /proc and /sys that describe processes. Sizes and counters are constants.
// ../files/constant-files.ts has those that describe the machine.
// cspell:ignore rchar syscr syscw
import { procPath, sysPath } from '../../../../core/host/platform.ts';
import { fileTypes, hasFlag, pageBytes, userId } from '../abi.ts';
import { protections } from '../address-space.ts';
import { mounts } from '../files/constant-files.ts';
import { drawBytes } from '../files/devices.ts';
import type { FileSystem } from '../files/file-system.ts';
import { install, installText, makeDirectories } from '../files/initial-files.ts';
import {
  DescriptorLink,
  Directory,
  type DirectorySource,
  Inode,
  Symlink,
} from '../files/inodes.ts';
import { OpenFile } from '../files/open-file.ts';
import { maxFds } from '../protocol.ts';
import type { Process } from './state.ts';
import type { Region } from './loader.ts';
import { featuresField, readProcessorFeatures } from '../processor.ts';
import { formatSocketTable, socketTableNames } from './socket-tables.ts';

const statFields = Array.from({ length: 52 }, (_, index) => index + 1);
const ioCounters = 'rchar wchar syscr syscw read_bytes write_bytes cancelled_write_bytes'.split(
  ' ',
);
const residentPages = 16_384;
/** A process sees one processor. */
const processorFiles = {
  [procPath('stat')]: 'cpu  1 0 1 1 0 0 0 0 0 0\ncpu0 1 0 1 1 0 0 0 0 0 0\nctxt 1\nbtime 1',
  [sysPath('devices/system/cpu/online')]: '0',
  [sysPath('devices/system/cpu/possible')]: '0',
  [sysPath('devices/system/cpu/present')]: '0',
  [sysPath('devices/system/cpu/cpu0/topology/core_id')]: '0',
  [sysPath('devices/system/cpu/cpu0/topology/physical_package_id')]: '0',
};

type Entries = Readonly<Record<string, () => Inode | string>>;

export function installKernelFiles(files: FileSystem, getCaller: () => Process | undefined): void {
  makeDirectories(files, sysPath('block'));
  const listProcesses = (): Map<number, Process> | undefined => getCaller()?.kernel.processes;
  const named = createSource(files, {
    self: () => new Symlink(String(getCaller()?.pid)),
    uptime: () => `${((getCaller()?.kernel.nowNs ?? 0) / 1e9).toFixed(2)} 0.00\n`,
    cpuinfo: describeProcessor,
    net: () => new Symlink('self/net'),
  });
  const numbered = createNumberedSource(
    () => listProcesses()?.keys() ?? [],
    (pid) => createProcessDirectory(listProcesses()?.get(pid) as Process, pid),
  );
  makeDirectories(files, procPath()).source = {
    isVolatile: true,
    listNames: () => [...numbered.listNames(), ...named.listNames()],
    create: (name) => named.create(name) ?? numbered.create(name),
  };
  for (const [path, text] of Object.entries(processorFiles)) installText(files, path, `${text}\n`);
  makeDirectories(files, procPath('sys/kernel/random')).source = createSource(files, {
    uuid: () => `${drawUuid(getCaller() as Process)}\n`,
  });
  install(files, '/dev/fd', new Symlink(procPath('self/fd')));
}

function drawUuid({ rng }: Process): string {
  const digits = Buffer.from(drawBytes(16, rng)).toString('hex');
  return digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');
}

function createSource(files: FileSystem, entries: Entries): DirectorySource {
  return {
    isVolatile: true,
    listNames: () => Object.keys(entries),
    create(name) {
      const entry = Object.hasOwn(entries, name) ? entries[name]?.() : undefined;
      return typeof entry === 'string'
        ? files.createFile(name === 'comm' ? 0o644 : 0o444, Buffer.from(entry, 'latin1'))
        : entry;
    },
  };
}

function createNumberedSource(
  list: () => Iterable<number>,
  create: (number: number) => Inode,
): DirectorySource {
  const listNames = (): string[] => [...list()].map(String);
  return {
    isVolatile: true,
    listNames,
    create: (name) => (listNames().includes(name) ? create(Number(name)) : undefined),
  };
}

function createProcessDirectory(process: Process, thread: number): Directory {
  const { files, descriptors, threads, executable, image } = process;
  const createDirectory = (source: DirectorySource): Directory => new Directory(0o555, source);
  const listMappings = (): string =>
    image.regions
      .toSorted((one, other) => one.from - other.from)
      .map(formatRegion)
      .join('');
  return createDirectory(
    createSource(files, {
      cmdline: () => `${executable.args.join('\0')}\0`,
      comm: () => `${threads.get(thread) ?? ''}\n`,
      cwd: () => new Symlink(process.cwd.getPath()),
      environ: () => process.environment.map((variable) => `${variable}\0`).join(''),
      exe: () => new Symlink(executable.program.file.getPath()),
      fd: () =>
        createDirectory(
          createNumberedSource(
            () => descriptors.list(),
            (fd) => linkToDescriptor(process, fd),
          ),
        ),
      io: () => formatFields(Object.fromEntries(ioCounters.map((name) => [name, 0])), ': '),
      limits: () =>
        `Limit  Soft Limit  Hard Limit  Units\nMax open files  ${maxFds}  ${maxFds}  files\n`,
      maps: listMappings,
      smaps: listMappings,
      mountinfo: () => '1 1 0:1 / / rw,relatime - ext4 /dev/root rw\n',
      mounts: () => `${mounts}\n`,
      net: () =>
        createDirectory(
          createSource(
            files,
            Object.fromEntries(
              socketTableNames.map((name) => [name, () => formatSocketTable(process, name)]),
            ),
          ),
        ),
      stat: () => formatStat(process, thread),
      statm: () => `${residentPages} ${residentPages} 0 0 0 0 0\n`,
      status: () => formatStatus(process, thread),
      task: () =>
        createDirectory(
          createNumberedSource(
            () => threads.keys(),
            (id) => createProcessDirectory(process, id),
          ),
        ),
    }),
  );
}

/** Opening a device that is named after a descriptor duplicates that. */
function linkToDescriptor({ descriptors, files }: Process, fd: number): Inode {
  const target = descriptors.find(fd)?.target;
  if (target?.inode.type === fileTypes.socket)
    return new Symlink(`socket:[${files.getNumber(target.inode)}]`);
  return target instanceof OpenFile
    ? new DescriptorLink(target.inode)
    : new Inode(fileTypes.device, 0o600);
}

function formatFields(
  fields: Readonly<Record<string, string | number>>,
  separator: string,
): string {
  return Object.entries(fields)
    .map((field) => `${field.join(separator)}\n`)
    .join('');
}

function describeProcessor(): string {
  const fields = {
    processor: 0,
    'model name': 'Simulated processor',
    'cpu MHz': '1000.000',
    'physical id': 0,
    siblings: 1,
    'core id': 0,
    'cpu cores': 1,
    [featuresField]: readProcessorFeatures(),
  };
  return `${formatFields(fields, '\t: ')}\n`;
}

function formatRegion({ from, to, offset, protection, file }: Region): string {
  const access = hasFlag(protection, protections.execute) ? 'r-xp' : 'rw-p';
  return `${from.toString(16)}-${to.toString(16)} ${access} ${offset.toString(16).padStart(8, '0')} 00:00 0 ${file?.getPath() ?? '[stack]'}\n`;
}

function formatStat(process: Process, thread: number): string {
  const { threads, status, parent, group, session, image } = process;
  const stack = image.regions.find(({ file }) => file === undefined);
  // By their numbers in proc_pid_stat(5).
  const fields: Readonly<Record<number, string | number>> = {
    1: thread,
    2: `(${threads.get(thread) ?? ''})`,
    3: status === undefined ? 'R' : 'Z',
    4: parent?.pid ?? 1,
    5: group,
    6: session,
    20: threads.size,
    22: 1,
    23: residentPages * pageBytes,
    24: residentPages,
    28: stack === undefined ? 0 : stack.to - pageBytes,
  };
  return `${statFields.map((number) => fields[number] ?? 0).join(' ')}\n`;
}

function formatStatus({ threads, status, pid, parent }: Process, thread: number): string {
  const ids = Array.from({ length: 4 }, () => userId).join('\t');
  const size = `${(residentPages * pageBytes) / 1024} kB`;
  return formatFields(
    {
      Name: threads.get(thread) ?? '',
      State: status === undefined ? 'R (running)' : 'Z (zombie)',
      Tgid: pid,
      Pid: thread,
      PPid: parent?.pid ?? 1,
      TracerPid: 0,
      Uid: ids,
      Gid: ids,
      VmPeak: size,
      VmSize: size,
      VmHWM: size,
      VmRSS: size,
      Threads: threads.size,
      Cpus_allowed_list: 0,
    },
    ':\t',
  );
}
