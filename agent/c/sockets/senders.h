/*
 * CRIU sends all unread datagrams of a unix socket again from any one socket that is connected to it, or from a nameless one if
 * there is none. These functions find out whether a datagram would get another sender by that.
 */
#pragma once

/* Call this for each unix datagram socket of the frozen container. */
void note_senders(int socket);
int would_change_senders(void);
