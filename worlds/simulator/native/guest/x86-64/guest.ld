/* Puts the guest at GUEST_START, with the system calls of entry.S alone in its first page. */
ENTRY(_start)
SECTIONS {
  . = 0x400000000000;
  .text : {
    *(.gate)
    . = ALIGN(4096);
    *(.text*)
    *(.rodata*)
  }
  . = ALIGN(4096);
  .data : { *(.data*) *(.got*) }
  .bss : { *(.bss*) }
  /DISCARD/ : { *(.note*) *(.comment) }
}
