/*
 * Goes through the mappings of a process when CRIU reads them.
 *
 * Guarded code. CRIU touches the first bytes of executable mappings: it looks there for a mark of its own, and puts an
 * instruction there. A guard page (MADV_GUARD_INSTALL) in that place would kill the process, and each thread's stack is such a
 * mapping in a program with executable stacks. CRIU is shown these as not executable, and the agent corrects the dump.
 *
 * Protections. CRIU knows neither protection keys nor seals (mseal). The restored process applies both again.
 *
 * Reservations. CRIU 4.3 assumes that a mapping has no content if the kernel does not account for it. But one with MAP_NORESERVE
 * has: CRIU fails to fill it in if it is inaccessible, and lets no child share its pages. So CRIU is not told which these are.
 */
#define _GNU_SOURCE
#include "../proc-folder.h"
#include "corrections.h"

#define GUARD (1ULL << 58)
#define MSEAL 462
#define KEYS 16

struct examination {
	pid_t inner;
	int pagemap;
	/* These describe the mapping whose lines are being read. */
	uint64_t start, end;
	int protection;
};

static int is_guard(int pagemap, uint64_t address)
{
	uint64_t entry;
	return syscall(SYS_pread64, pagemap, &entry, sizeof(entry), address / PAGE * sizeof(entry)) == sizeof(entry) && (entry & GUARD) != 0;
}

static void examine_head(struct examination *it, char *line)
{
	it->start = strtoull(line, &line, 16);
	it->end = strtoull(line + 1, &line, 16);
	if (strnlen(line, 4) < 4)
		return;
	it->protection = (line[1] == 'r' ? PROT_READ : 0) | (line[2] == 'w' ? PROT_WRITE : 0) | (line[3] == 'x' ? PROT_EXEC : 0);
	if (line[3] != 'x' || !is_on(GUARDED_CODE) || !is_guard(it->pagemap, it->start))
		return;
	line[3] = '-';
	report("hidden %d %lu", it->inner, it->start);
}

static void examine_line(struct examination *it, char *line)
{
	if (line[0] != '-' && line[strspn(line, "0123456789abcdef")] == '-')
		return examine_head(it, line);
	const int key = strncmp(line, "ProtectionKey:", 14) == 0 ? atoi(line + 14) : 0;
	/* The kernel assigns a protection key to execute-only mappings by itself. */
	if (key != 0 && it->protection != PROT_EXEC && is_on(PROTECTIONS))
		report("note key %d %lu %lu %d %d", it->inner, it->start, it->end - it->start, it->protection, key);
	if (strncmp(line, "VmFlags:", 8) == 0 && strstr(line, " sl") != NULL && is_on(PROTECTIONS))
		report("note seal %d %lu %lu", it->inner, it->start, it->end - it->start);
}

static int copy_lines(FILE *from, FILE *to, struct examination *it)
{
	char *line = NULL;
	for (size_t room = 0; getline(&line, &room, from) > 0; fputs(line, to))
		examine_line(it, line);
	free(line);
	return !ferror(from) && fflush(to) == 0 && !ferror(to);
}

int examine_mappings(int folder, int smaps)
{
	const pid_t pid = process_of(folder);
	if (smaps < 0 || pid == 0)
		return smaps;
	struct examination it = { status_of_task(pid).inner, .pagemap = openat(folder, "pagemap", O_RDONLY | O_CLOEXEC) };
	const int lines = memfd_create("smaps", MFD_CLOEXEC);
	FILE *from = fdopen(smaps, "r"), *to = fdopen(dup(lines), "w");
	const int is_right = from != NULL && to != NULL && it.pagemap >= 0 && copy_lines(from, to, &it);
	if (from != NULL)
		fclose(from);
	if (to != NULL)
		fclose(to);
	close(it.pagemap);
	if (is_right && lseek(lines, 0, SEEK_SET) == 0)
		return lines;
	close(lines);
	return -1;
}

/* Notes each allocated protection key with an empty range, so that keys that no mapping uses are restored too. */
void note_keys(const struct seized *task)
{
	if (task->hints == NULL || task->tracee.tid != task->tracee.pid || !is_on(PROTECTIONS))
		return;
	for (int key = 1; key < KEYS; key += 1)
		if (task->hints->keys >> key & 1)
			report("note key %d 0 0 0 %d", task->inner, key);
}

/* pkey_alloc(2) returns the lowest free key, and changes the thread's PKRU register for that key. */
static void allocate_key(struct tracee *task, int64_t wanted)
{
	struct extended_registers *registers = save_extended(task->tid);
	unsigned int others = 0;
	for (long key = 0; key < wanted && (key = CALL(task, SYS_pkey_alloc, 0)) > 0;)
		others |= key == wanted ? 0 : 1U << key;
	for (; others != 0; others &= others - 1)
		CALL(task, SYS_pkey_free, __builtin_ctz(others));
	if (!restore_extended(task->tid, registers))
		give_up("a process cannot be given its registers");
}

void restore_protections(void)
{
	EACH_ENTRY(key, one) {
		struct tracee task = restored(one->task);
		if (one->bytes != 0 && CALL(&task, SYS_pkey_mprotect, one->start, one->bytes, one->protection, one->key) == 0)
			continue;
		allocate_key(&task, one->key);
		if (CALL(&task, SYS_pkey_mprotect, one->start, one->bytes, one->protection, one->key) != 0)
			give_up("this host cannot give process %ld its protection keys", one->task);
	}
	EACH_ENTRY(seal, one) {
		struct tracee task = restored(one->task);
		if (CALL(&task, MSEAL, one->start, one->bytes) != 0)
			give_up("process %ld has sealed some of its memory (mseal), for which this host needs Linux 6.10", one->task);
	}
}

void forget_accounting(const struct layout *layout)
{
	for (size_t at = 0; at < layout->count && is_on(RESERVATIONS); at += 1)
		STATUS(layout, at) &= ~NOT_ACCOUNTABLE;
}
