/* The library in CRIU reads messages and the archive of a dump, and looks for a notification in all that CRIU writes. */
#include "fuzz.h"

#include "criu/rpc.c"
#include "criu/shortcuts/archive.c"

/* This is a notification, and also an archive with one part, and a file whose first message has eight bytes. */
void seed(void)
{
	PUT((uint8_t[24]){ TYPE, NOTIFY, NOTIFICATION, 4, SCRIPT, 2, 'o', 'k', 8, [16] = 8, 0x81, 1 });
}

void fuzz(const char *input, size_t bytes)
{
	struct dump_file file = { (uint8_t *)input, bytes, MAGIC_BYTES };
	for (uint64_t fields[MAX_FIELDS]; next_message(&file, fields);)
		assert(file.at <= bytes);
	fstat(0, &agent);
	announced_moment(0, input, bytes);
	open_part(-1, head_for(input_text()), O_RDONLY);
	assert(count <= bytes / sizeof(struct head));
}
