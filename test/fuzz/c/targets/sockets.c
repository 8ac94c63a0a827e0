/* godwit-sockets reads the tables of /proc/net, the fdinfo of timers, and its own file from another host. */
#include "fuzz.h"

#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>

/* Every descriptor is a ping socket, a timer and a terminal. */
static int get_number(int name, int *value)
{
	*value = name == SO_DOMAIN ? AF_INET : name == SO_TYPE ? SOCK_DGRAM : 1;
	return 0;
}

#define getsockopt(socket, level, name, value, bytes) get_number(name, (int *)(value))
#define setsockopt(socket, level, name, value, bytes) check_readable(value, bytes)
#define bind(socket, address, bytes) check_readable(address, bytes)
#define connect bind
#define ioctl(descriptor, request, ...) (request == TIOCGPTPEER ? open_input() : 0)
#define if_nametoindex strlen
#define timerfd_gettime(...) 0
#define timerfd_settime(...) 0
#define clock_gettime(clock, now) (*(now) = (struct timespec){ 1000 })
#define main its_main
#include "sockets/files.c"
#include "sockets/sockets.c"

ssize_t write_queue(const char *root, int descriptor, const void *data, size_t bytes)
{
	return check_readable(data, bytes) + bytes;
}

void seed(void)
{
	printf("1 lo\n\t010000E0 1\n1 lo ff020000000000000000000000000001 1\n0: 0:1 0100007F:0000 01 0:0 0:0 0 0 0 7\nNSpid:\t1\n"
	       "clockid: 1 ticks: 0 settime flags: 01 it_value: (1, 2)\n"
	       "S 1 3 2 2 1\nO 0 1 10000000\nB 0200\nC 0200\nF\nT 1 4 x61 x62\nW 1 5 1 9 2 1\nG 0 lo %0288d\n",
	       0);
}

void fuzz(const char *input, size_t bytes)
{
	read_pids(&(int *){ NULL });
	find_groups(0);
	find_peer(7, &(struct kind){ AF_INET6 }, &(union address){ 0 });
	restore_file(-1, 'U', input_text());
	restore(fdopen(open_input(), "r"), (int[]){ 0 }, 1);
}
