/* The private symbols and constants of CRIU that the library uses. They are not stable, so check each with a new release. */
#pragma once

#include <stddef.h>
#include <sys/types.h>

/* IMG_FD_OFF in criu/include/servicefd.h: the service descriptor of the dump's folder. */
#define SERVICE_OF_DUMP 2
/* UNS_FDOUT in criu/include/namespaces.h: a function that runs in CRIU's privileged helper returns a descriptor. */
#define RETURNS_DESCRIPTOR 2
/* VMA_AREA_REGULAR, VMA_FILE_PRIVATE, VMA_FILE_SHARED, VMA_AREA_NOT_ACCOUNTABLE and VMA_NO_PROT_WRITE in criu/include/image.h. */
enum { REGULAR = 1, FILE_PRIVATE = 1 << 6, FILE_SHARED = 1 << 7, NOT_ACCOUNTABLE = 1 << 18, NO_PROT_WRITE = 1 << 29 };

extern struct criu {
	int (*get_service_fd)(int service);
	int (*fdstore_add)(int descriptor);
	int (*fdstore_get)(int number);
	int (*inherit_fd_add)(int descriptor, char *name);
	int (*inherit_fd_lookup_id)(const char *name);
	int (*__userns_call)(const char *name, int (*function)(void *, int, pid_t), int flags, void *argument, size_t bytes, int descriptor);
	const void *mm_entry__descriptor;
} criu;

/* Returns the name of a symbol that a correction needs and this program lacks, or NULL. */
const char *find_private_symbols(void);

/* Tells dump files from container files of the same name: CRIU opens the latter relative to the container's root. */
static inline int is_dump_folder(int folder)
{
	return criu.get_service_fd != NULL && folder == criu.get_service_fd(SERVICE_OF_DUMP);
}
