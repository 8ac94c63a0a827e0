/*
 * GODWIT_WITHOUT lists the shortcuts that an operator has turned off, each followed by a comma. If another one does not
 * apply, a line in the dump's folder says so, which the agent logs. agent/criu/shortcuts.ts has the names.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "shortcuts.h"

#define LOG "godwit-shortcuts.log"

static const char *const names[] = { [SHORT_SMAPS] = "smaps,", [EPOLL] = "epoll,", [WAITS] = "waits,",
				     [ANSWERS] = "answers,", [SCAN] = "scan,", [CONNTRACK] = "conntrack,",
				     [MAPPED_FILES] = "mapped-files,", [IN_PLACE] = "in-place,", [OWN_MAPS] = "own-maps,",
				     [FORKS] = "forks,", [FDINFO] = "fdinfo," };

int is_on(enum shortcut shortcut)
{
	static int off = -1;
	if (off < 0) {
		const char *list = getenv("GODWIT_WITHOUT");
		off = 0;
		for (size_t at = 0; list != NULL && at < sizeof(names) / sizeof(*names); at += 1)
			off |= (strstr(list, names[at]) != NULL) << at;
	}
	return (off >> shortcut & 1) == 0;
}

void does_not_apply_in(int folder, enum shortcut shortcut, const char *why)
{
	static int said;
	const int log = said >> shortcut & 1 ? -1 : openat(folder, LOG, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	said |= 1 << shortcut;
	if (log < 0)
		return;
	dprintf(log, "%s%s\n", names[shortcut], why);
	close(log);
}

void does_not_apply(enum shortcut shortcut, const char *why)
{
	/* A CRIU that dumps works in the folder of the dump. */
	if (getenv("GODWIT_ROOT") != NULL)
		does_not_apply_in(AT_FDCWD, shortcut, why);
}
