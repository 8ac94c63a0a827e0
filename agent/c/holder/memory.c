/* Kinds that provoke faults of CRIU with memory. */
#include "holder.h"

#include <sys/shm.h>

#include <sys/sysinfo.h>

enum { INSTALL_GUARD = 102, MSEAL = 462 };
/* CRIU uses the first code that it finds, and this address lies below the program's. */
#define LOW ((void *)0x100000)

KIND(shared_code)
{
	const int program = open("/holder", O_RDONLY);
	MUST(mmap(LOW, PAGE, PROT_READ | PROT_EXEC, MAP_SHARED | MAP_FIXED_NOREPLACE, program, 0) == LOW);
	hold();
	MUST(memcmp(LOW, "\177ELF", 4) == 0);
}

KIND(guarded_code)
{
	char *code = mmap(LOW, 2 * PAGE, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
	needs(madvise(code, PAGE, INSTALL_GUARD) == 0);
	code[PAGE] = (char)0xc3; /* ret */
	hold();
	((void (*)(void))(code + PAGE))();
	MUST(access(code, F_OK) < 0 && errno == EFAULT);
}

KIND(reservations)
{
	struct sysinfo machine;
	MUST(sysinfo(&machine) == 0);
	const size_t bytes = ((machine.totalram + machine.totalswap) * machine.mem_unit + (1 << 20)) & ~(PAGE - 1);
	needs(is_self_test);
	char *reserved = mmap(NULL, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	MUST(reserved != MAP_FAILED);
	/* The kernel does not account for this page either, but it has content. */
	volatile char *hidden = map_page(MAP_PRIVATE | MAP_NORESERVE, -1);
	*hidden = 'h';
	MUST(mprotect((void *)hidden, PAGE, PROT_NONE) == 0);
	hold();
	MUST(mprotect((void *)hidden, PAGE, PROT_READ) == 0 && *hidden == 'h');
	MUST(mprotect(reserved + bytes - PAGE, PAGE, PROT_READ) == 0);
}

KIND(inherited_pages)
{
	const char *name = own_name("mapped");
	const int file = open(name, O_RDWR | O_CREAT, 0600);
	MUST(write(file, "a", 1) == 1);
	volatile char *page = map_page(MAP_PRIVATE, file);
	/* CRIU lets no child inherit a mapping of a file that is open. */
	close(file);
	if (!in_child())
		return hold();
	*page = 'a';
	stand_by();
	MUST(write(open(name, O_WRONLY), "b", 1) == 1 && *page == 'a');
}

KIND(removed_segments)
{
	const int segment = shmget(IPC_PRIVATE, PAGE, 0600);
	const void *page = shmat(segment, NULL, 0);
	MUST(shmctl(segment, IPC_RMID, NULL) == 0);
	hold();
	MUST(shmdt(page) == 0 && shmat(segment, NULL, 0) == MAP_FAILED);
}

KIND(protections)
{
	char *sealed = strcpy(map_page(MAP_PRIVATE, -1), "/"), *keyed = strcpy(map_page(MAP_PRIVATE, -1), "/");
	const int is_sealed = syscall(MSEAL, sealed, PAGE, 0) == 0, freed = pkey_alloc(0, 0), key = pkey_alloc(0, 0), spare = pkey_alloc(0, 0);
	needs(is_sealed || key > 0);
	MUST(key < 0 || (pkey_free(freed) == 0 && pkey_mprotect(keyed, PAGE, PROT_READ | PROT_WRITE, key) == 0));
	hold();
	MUST(!is_sealed || munmap(sealed, PAGE) < 0);
	if (key < 0)
		return;
	MUST(access(keyed, F_OK) == 0 && pkey_set(key, PKEY_DISABLE_ACCESS) == 0 && access(keyed, F_OK) < 0);
	MUST(pkey_free(freed) < 0 && pkey_free(spare) == 0);
}

/* The self-test fills this in, as the agent does with shared memory that has come ahead. */
KIND(filled_segments)
{
	struct stat about;
	needs(is_self_test);
	const int segment = memfd_create("filled", 0), note = creat("/filled", 0600);
	MUST(ftruncate(segment, PAGE) == 0 && fstat(segment, &about) == 0 && dprintf(note, "%lu", about.st_ino) > 0);
	hold();
	MUST(*(char *)map_page(MAP_SHARED, segment) == 'f');
}

/* Only a system container keeps a memory pressure trigger. If a container's root is the host's, the file is not writable. */
KIND(pressure)
{
	static const char trigger[] = "some 200000 2000000";
	struct stat about;
	needs(is_self_test && stat("/proc/pressure/memory", &about) == 0 && about.st_uid != 0);
	struct pollfd file = { open("/proc/pressure/memory", O_RDWR), POLLPRI, 0 };
	needs(write(file.fd, trigger, sizeof(trigger)) > 0);
	hold();
	MUST(poll(&file, 1, 0) >= 0 && (file.revents & POLLERR) == 0);
}
