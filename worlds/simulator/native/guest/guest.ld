/* Puts the guest at GUEST_START, with the system calls of entry.S alone in its first PAGE_BYTES. */
/* It keeps unwind information for debuggers, but no symbols, which would hide the program's. */
ENTRY(_start)
SECTIONS {
  . = 0x561000000000;
  .text : {
    *(.gate)
    . = ALIGN(4096);
    *(.text*)
    *(.rodata*)
  }
  .eh_frame : { *(.eh_frame) }
  . = ALIGN(CONSTANT(MAXPAGESIZE));
  .data : { *(.data*) *(.got*) }
  .bss : { *(.bss*) }
  /DISCARD/ : { *(.note*) *(.comment) }
}
