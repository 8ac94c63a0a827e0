/*
 * Runs a program under a seccomp filter, which all its descendants inherit. runc takes no filter that is compiled already.
 *
 *   godwit-confine FILTER PROGRAM ARGUMENT...
 *
 * FILTER has the instructions in hexadecimal. With CAP_SYS_ADMIN no PR_SET_NO_NEW_PRIVS is needed, so setuid programs still work.
 */
#include <err.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

int main(int count, char **words)
{
	static struct sock_filter filter[BPF_MAXINSNS];
	const size_t digits = count < 3 ? 0 : strlen(words[1]);
	if (digits == 0 || digits > 2 * sizeof(filter) || digits % (2 * sizeof(*filter)) != 0 || strspn(words[1], "0123456789abcdef") != digits)
		errx(2, "usage: godwit-confine FILTER PROGRAM ARGUMENT...");
	for (size_t at = 0; at < digits / 2; at += 1)
		((unsigned char *)filter)[at] = strtoul((char[]){ words[1][2 * at], words[1][2 * at + 1], 0 }, NULL, 16);
	if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){ digits / 2 / sizeof(*filter), filter }) != 0)
		err(1, "cannot load the seccomp filter");
	execvp(words[2], words + 2);
	err(1, "cannot run %s", words[2]);
}
