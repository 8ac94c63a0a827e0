/* Makes XFS write back the changes in its log, so that a copy of the file system's blocks mounts without a long replay. */
#include "trees.h"

#include <err.h>
#include <linux/fs.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>

/* Replaying this many sectors takes less time than writers would wait here. */
#define SHORT_LOG_SECTORS 1024

void settle(const char *path)
{
	int top = open_folder(path);
	uint64_t head = log_head(top);
	if (head != 0 && head - log_tail() < SHORT_LOG_SECTORS)
		return;
	/* The file system must not stay frozen if the agent ends now. */
	sigset_t all;
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, NULL);
	prctl(PR_SET_PDEATHSIG, 0);
	if (ioctl(top, FIFREEZE, 0) != 0 || ioctl(top, FITHAW, 0) != 0)
		err(1, "cannot write out the log of %s", path);
}
