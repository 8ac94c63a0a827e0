/* The relay reads the frames of a client. */
#include "fuzz.h"

#define write(descriptor, data, bytes) (check_readable(data, bytes) + (bytes))
#define main its_main
#include "relay/relay.c"

void seed(void)
{
	PUT((char[HEADER + 20]){ 'H', [4] = 20, 1 });
	PUT((char[HEADER + 12]){ 'I', [4] = 12 });
	PUT((char[HEADER + 8]){ 'A', [4] = 8, [12] = 13 });
	PUT((char[HEADER + 4]){ 'W', [4] = 4 });
	PUT((char[HEADER]){ 'C' });
}

void fuzz(const char *data, size_t bytes)
{
	/* The command counts as started. */
	child = getpid();
	for (client = open_input(); client >= 0;)
		read_client();
	assert(in_used <= bytes && out_sent <= out_used && out_used <= sizeof out);
}
