/* Operations in which the kernel or a device reads and writes pages, without the process's page tables. */
#include "churn.h"

#include <linux/aio_abi.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>

enum { REQUESTS = 16, PIPE_PAGES = 8, AIO_RING_HEADER = 32 };

/* A transfer has its pages and its blocks of the direct file to itself. */
struct transfer {
	struct range range;
	int block;
	bool reads;
};

static int direct = -1, waiting_threads, in_flight, ends[2];
static aio_context_t context;
static struct transfer requests[REQUESTS];
static struct range piped;
static _Alignas(PAGE) char buffer[DIRECT_BLOCKS / 8 * PAGE];

static int open_direct_file(int flags)
{
	char path[256];
	snprintf(path, sizeof path, "%s/direct", options.folder);
	return open(path, O_RDWR | flags, 0600);
}

void create_direct_file(void)
{
	int file = open_direct_file(O_CREAT | O_EXCL);
	for (int at = 0; at < DIRECT_BLOCKS; at++) {
		fill(buffer, world->direct[at].stamp = new_stamp());
		MUST(write(file, buffer, PAGE) == PAGE);
	}
	MUST(fsync(file) == 0);
	close(file);
	MUST((direct = open_direct_file(O_DIRECT)) >= 0 || errno == EINVAL);
}

void check_direct_file(void)
{
	enum { AT_ONCE = sizeof buffer / PAGE };
	for (int at = 0; direct >= 0 && at < DIRECT_BLOCKS; at++) {
		if (at % AT_ONCE == 0)
			MUST(pread(direct, buffer, sizeof buffer, at * PAGE) == sizeof buffer);
		const char *page = buffer + at % AT_ONCE * PAGE;
		if (!world->direct[at].busy && !holds(page, world->direct[at].stamp, false))
			wrong("block %d of the direct file %s", at, difference(page, world->direct[at].stamp));
	}
}

static bool begin(struct transfer *transfer, bool reads)
{
	struct range range;
	if (!pick(is_buffer, 1 + below(4), &range))
		return false;
	struct range blocks = { below(DIRECT_BLOCKS - range.pages), range.pages };
	EACH(at, blocks)
		if (world->direct[at].busy)
			return false;
	EACH(at, blocks)
		world->direct[at].busy = true;
	audit(range);
	note_flags(range, BUSY, 0);
	*transfer = (struct transfer){ range, blocks.first, reads };
	return true;
}

static void complete(struct transfer *transfer, long result)
{
	struct range range = transfer->range;
	if (result != range.pages * PAGE)
		wrong("a direct %s at %p ended with %ld", transfer->reads ? "read" : "write", address(range.first), result);
	EACH(at, range) {
		struct block *block = &world->direct[transfer->block + at - range.first];
		if (transfer->reads)
			pages[at].stamp = block->stamp;
		else
			block->stamp = pages[at].stamp;
		block->busy = false;
		pages[at].flags &= ~BUSY;
	}
	transfer->range.pages = 0;
}

static enum outcome transfer_and_wait(bool reads)
{
	struct transfer transfer;
	if (direct < 0)
		return LACKING;
	if (!begin(&transfer, reads))
		return IDLE;
	char *start = address(transfer.range.first);
	long length = transfer.range.pages * PAGE, offset = transfer.block * PAGE;
	waiting_threads++;
	unlock();
	long result = reads ? pread(direct, start, length, offset) : pwrite(direct, start, length, offset);
	if (result < 0)
		result = -errno;
	lock();
	waiting_threads--;
	complete(&transfer, result);
	return DONE;
}

enum outcome op_direct_read(void)
{
	return transfer_and_wait(true);
}
enum outcome op_direct_write(void)
{
	return transfer_and_wait(false);
}

/* Submits a few requests and leaves them in flight. */
static enum outcome submit(bool reads)
{
	if (direct < 0)
		return LACKING;
	if (context == 0 && syscall(SYS_io_setup, REQUESTS, &context) != 0)
		return MUST(errno == ENOSYS), LACKING;
	int before = in_flight;
	for (int slot = 0, wanted = 1 + below(4); slot < REQUESTS && in_flight < before + wanted; slot++) {
		struct transfer *transfer = &requests[slot];
		if (transfer->range.pages > 0 || !begin(transfer, reads))
			continue;
		struct iocb request = { .aio_data = slot,
			                    .aio_lio_opcode = reads ? IOCB_CMD_PREAD : IOCB_CMD_PWRITE,
			                    .aio_fildes = direct,
			                    .aio_buf = (uintptr_t)address(transfer->range.first),
			                    .aio_nbytes = transfer->range.pages * PAGE,
			                    .aio_offset = transfer->block * PAGE };
		MUST(syscall(SYS_io_submit, context, 1, &(struct iocb *){ &request }) == 1);
		in_flight++;
	}
	return in_flight > before ? DONE : IDLE;
}

enum outcome op_aio_read(void)
{
	return submit(true);
}
enum outcome op_aio_write(void)
{
	return submit(false);
}

static int reap(long wait_ms)
{
	struct io_event events[REQUESTS];
	int count = syscall(SYS_io_getevents, context, 1, REQUESTS, events, &(struct timespec){ 0, wait_ms * 1000000 });
	MUST(count >= 0 || errno == EINTR);
	for (int at = 0; at < count; at++, in_flight--) {
		if (events[at].data >= REQUESTS || requests[events[at].data].range.pages == 0)
			wrong("AIO request %llu has completed, but was not in flight", events[at].data);
		complete(&requests[events[at].data], events[at].res);
	}
	return count;
}

enum outcome op_aio_reap(void)
{
	return in_flight > 0 && reap(0) > 0 ? DONE : IDLE;
}

/* Reads what waits in the pipe into other pages, where there is room. */
static void drain_pipe(void)
{
	EACH(from, piped) {
		struct range to;
		bool has_room = pick(is_writable, 1, &to);
		if (has_room)
			audit(to);
		struct iovec place = { has_room ? address(to.first) : buffer, PAGE };
		MUST((one_in(2) ? vmsplice(ends[0], &place, 1, SPLICE_F_NONBLOCK) : readv(ends[0], &place, 1)) == PAGE);
		if (!holds(place.iov_base, pages[from].stamp, false))
			wrong("a page in a pipe %s", difference(place.iov_base, pages[from].stamp));
		if (has_room)
			note_write(to.first, pages[from].stamp);
	}
	note_flags(piped, 0, BUSY);
	piped.pages = 0;
}

/* A pipe refers to spliced pages instead of copying them. They stay there until the next call. */
enum outcome op_vmsplice(void)
{
	if (ends[0] == 0)
		MUST(pipe2(ends, O_NONBLOCK) == 0);
	drain_pipe();
	if (!pick(is_buffer, 1 + below(PIPE_PAGES), &piped))
		return IDLE;
	MUST(vmsplice(ends[1], &(struct iovec){ address(piped.first), piped.pages * PAGE }, 1, 0) == piped.pages * PAGE);
	note_flags(piped, BUSY, 0);
	return DONE;
}

void finish_transfers(void)
{
	drain_pipe();
	/* This counts waits instead of reading a clock, because the time of a freeze must not count. */
	for (int waits = 0; in_flight > 0; waits += reap(100) == 0)
		if (waits > options.patience_s * 10)
			wrong("%d AIO requests never completed", in_flight);
}

/* Direct I/O must not be under way in a fork: its data could end up in the child's copy of the page. */
bool prepare_transfers_for_fork(void)
{
	if (waiting_threads > 0)
		return false;
	finish_transfers();
	if (context == 0)
		return true;
	/* A child would inherit the mapping of the ring without its context. The ring's second word is its capacity. */
	long length = AIO_RING_HEADER + ((unsigned *)context)[1] * sizeof(struct io_event);
	MUST(madvise((void *)context, length, MADV_DONTFORK) == 0);
	return true;
}

void forget_transfers(void)
{
	context = 0;
	if (ends[0] != 0)
		close(ends[0]), close(ends[1]);
	ends[0] = 0;
}

static enum outcome write_from_outside(page_test *test, bool (*write_page)(char *to))
{
	struct range range;
	if (!pick(test, 1 + below(8), &range))
		return IDLE;
	audit(range);
	EACH(at, range) {
		struct stamp stamp = new_stamp();
		fill(buffer, stamp);
		if (!write_page(address(at)))
			return LACKING;
		note_write(at, stamp);
	}
	return DONE;
}

static bool write_by_call(char *to)
{
	if (process_vm_writev(getpid(), &(struct iovec){ buffer, PAGE }, 1, &(struct iovec){ to, PAGE }, 1, 0) == PAGE)
		return true;
	return MUST(errno == EPERM || errno == ENOSYS), false;
}

/* This also writes to pages that are read-only, as a debugger does, unless the kernel is set to refuse that. */
static bool write_by_file(char *to)
{
	int file = open("/proc/self/mem", O_WRONLY);
	MUST(file >= 0);
	bool may_fail = !is_writable(&pages[(to - address(0)) / PAGE]), is_written;
	/* The kernel also refuses while the pager of a move is at work, as docs/what-moves.md says. */
	for (int ms = 0; !(is_written = pwrite(file, buffer, PAGE, (off_t)to) == PAGE) && !may_fail && ms < 30000; ms += 10)
		MUST(errno == EIO && usleep(10000) == 0);
	MUST(is_written || (errno == EIO && may_fail));
	close(file);
	return is_written;
}

static bool can_force(const struct page *page)
{
	return is_writable(page) || (is_anonymous(page) && !(page->flags & GUARD));
}

enum outcome op_vm_writev(void)
{
	return write_from_outside(is_writable, write_by_call);
}
enum outcome op_proc_mem(void)
{
	return write_from_outside(can_force, write_by_file);
}
