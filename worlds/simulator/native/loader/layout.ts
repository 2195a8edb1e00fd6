// The parts of a process's address space that the host maps. guest/guest.h has the others.

export const addresses = {
  program: 0x3f00_0000_0000,
  interpreter: 0x3f80_0000_0000,
  /** Its symbols point into the guest, which follows it. */
  vdso: 0x3fff_ffff_0000,
  stackEnd: 0x4002_0000_0000,
} as const;
