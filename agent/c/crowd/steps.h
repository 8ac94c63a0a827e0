/* Adds steps to a list. */
#pragma once

#include "../bytes.h"
#include "format.h"

static inline void add_step_with(struct bytes *bytes, struct step step, const void *following, size_t length)
{
	step.bytes = (uint32_t)(sizeof(step) + PADDED(length));
	append(bytes, &step, sizeof(step));
	append(bytes, following, length);
	append(bytes, NULL, PADDED(length) - length);
}

#define ADD_STEP(bytes, ...) add_step_with(bytes, (struct step){ .kind = __VA_ARGS__ }, NULL, 0)
