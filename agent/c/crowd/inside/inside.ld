/* Lays inside.c out as plain bytes that run at any address. */
SECTIONS {
	.text 0 : { *(.text.start) *(.text*) *(.rodata*) }
	.data : { *(.data*) *(.bss*) *(.got) }
	/DISCARD/ : { *(*) }
}
ASSERT(SIZEOF(.data) == 0, "the code must have no variables and no addresses of its own")
ASSERT(SIZEOF(.text) <= 8192, "the code is longer than CODE_BYTES")
