/* godwit-trees reads the commands of a volume's stream, and makes a scope of their paths. */
#include "fuzz.h"

#define main its_main
#include "trees/main.c"
#include "trees/scope.c"
#include "trees/stream.c"

void seed(void)
{
	write_head();
	write_command(WRITE, ARGUMENTS(TEXT(PATH, "a/b"), NUMBER(FILE_OFFSET, 1), TEXT(DATA, "data")));
	write_command(MKDIR, ARGUMENTS(TEXT(PATH, "a/..b/c")));
	write_command(END, &(struct argument){ 0 });
}

/* Without this, hardly a changed command would be read. */
static void correct_checksums(void)
{
	for (off_t at = sizeof(struct head);
	     pread(0, &packet, sizeof packet, at) >= (ssize_t)PACKET_HEAD_BYTES && packet.bytes <= sizeof packet.body;
	     at += PACKET_HEAD_BYTES + packet.bytes) {
		packet.checksum = checksum();
		pwrite(0, &packet, PACKET_HEAD_BYTES, at);
	}
}

static void check_names(const struct scope *folder)
{
	for (const struct scope *one = folder == NULL ? NULL : folder->first; one != NULL; one = one->next) {
		assert(strcmp(one->name, "..") != 0 && strchr(one->name, '/') == NULL);
		check_names(one);
	}
}

void fuzz(const char *input, size_t bytes)
{
	struct paths paths = { 0 };
	correct_checksums();
	read_head();
	for (const struct argument *given; read_command(&given) != END;) {
		add_path(&paths, path_argument(given, PATH, (char[PATH_MAX]){ 0 }));
		for (; given->key != 0; given++)
			assert((const unsigned char *)given->data + given->bytes <= packet.body + packet.bytes);
	}
	check_names(scope_of(paths));
}
