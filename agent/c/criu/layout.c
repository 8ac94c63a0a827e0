#define _GNU_SOURCE
#include "layout.h"

#include <dlfcn.h>

#include "private.h"

/* libprotobuf-c's field descriptor: the offsets in a message of the value and, for a list, of its length. */
struct field {
	const char *name;
	uint32_t number;
	int label, type;
	unsigned int length_at, value_at;
	const void *message;
};

int find_layout(const void *kind, void *message, struct layout *found)
{
	if (message == NULL || kind != criu.mm_entry__descriptor)
		return 0;
	const struct field *(*field_of)(const void *, const char *) = dlsym(RTLD_NEXT, "protobuf_c_message_descriptor_get_field_by_name");
	const struct field *list = field_of(kind, "vmas");
	*found = (struct layout){ AT(message, list->value_at, void **), AT(message, list->length_at, size_t),
		                      field_of(list->message, "start")->value_at, field_of(list->message, "end")->value_at,
		                      field_of(list->message, "status")->value_at };
	return 1;
}
