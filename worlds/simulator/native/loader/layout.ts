// The parts of a process's address space that the host maps. guest/guest.h has the others.

export const addresses = {
  program: 0x5600_0000_0000,
  interpreter: 0x5608_0000_0000,
  /** Its symbols point into the guest, which follows it. */
  vdso: 0x560f_ffff_0000,
  stackEnd: 0x5612_0000_0000,
} as const;
