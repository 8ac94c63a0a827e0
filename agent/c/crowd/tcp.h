/* Reads and makes established TCP connections, with the kernel's repair mode. */
#pragma once
#include "steps.h"

/* Notes the options of new sockets. Call it once in the container's network namespace, before reading connections. */
void learn_usual_options(void);
/* Socket settings that are the same for most connections of a process. */
struct traits {
	uint32_t reuses_address, buffer_locks;
	/* These are struct set_option. */
	struct bytes options;
};

/* Returns 0 if the socket is not TCP, or has state that a STEP_CONNECTION cannot express. */
int read_traits(int socket, struct traits *traits);
/* Appends a STEP_CONNECTION, or returns 0 if the socket is not established. No packet may reach the socket any more. */
int read_connection(int socket, const struct traits *traits, int is_blocking, struct bytes *steps);

/* Tells whether the parts of a STEP_CONNECTION from another host fit into it. */
int is_whole_connection(const struct step *step);
/* Returns a socket in repair mode, or -1. */
int make_connection(const struct connection *connection);
/* Call this when CRIU has bound its own sockets, and the other ends exist. Returns 0 if it fails. */
int open_connection(int socket, const struct connection *connection);
