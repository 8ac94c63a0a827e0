/* Reads and sends notifications of CRIU's public protocol (images/rpc.proto), on the socket to the agent. */
#pragma once

#include <stddef.h>

/* Call this before CRIU gives the socket another number. */
void find_agent(void);
/* Returns the moment that CRIU is about to announce with this write, or NULL if it writes something else. */
const char *announced_moment(int descriptor, const void *data, size_t bytes);
/* Announces a moment of the library's own. Returns whether the agent has agreed. */
int ask_agent(int descriptor, const char *moment);
