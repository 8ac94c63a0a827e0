/* Sealed messages, as agent/stream/sealing.ts describes them. */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SEAL_HEAD_BYTES 9
#define TAG_BYTES 16

/* Writes the head and the tag of a chunk with this number, and encrypts the bytes between them in place. */
bool seal_in_place(const uint8_t *key, uint64_t number, uint8_t *message, size_t length);
