#define _GNU_SOURCE
#include "private.h"

#include <dlfcn.h>

struct criu criu;

#define FIND(name) (criu.name = dlsym(RTLD_DEFAULT, #name))
#define NEED(name) (lacking = FIND(name) == NULL ? #name : lacking)

const char *find_private_symbols(void)
{
	const char *lacking = NULL;
	NEED(get_service_fd);
	NEED(fdstore_add);
	NEED(fdstore_get);
	NEED(inherit_fd_add);
	NEED(inherit_fd_lookup_id);
	NEED(__userns_call);
	FIND(mm_entry__descriptor);
	return lacking;
}
