/* Random numbers, and the content of pages. Most pages end in zeros, which makes a move of them cheaper. */
#include "churn.h"

enum { WORDS = PAGE / 8, SHORT_WORDS = 128, SPOT_WORD = 100, COMMON_BODIES = 3 };
#define GOLDEN 0x9e3779b97f4a7c15

static uint64_t state;

static uint64_t mix(uint64_t value)
{
	value = (value ^ value >> 31) * 0xd6e8feb86659fd93;
	return value ^ value >> 32;
}

void seed_random(uint64_t seed)
{
	state = mix(seed + GOLDEN);
}
uint32_t below(uint32_t limit)
{
	return mix(mix(state += GOLDEN)) % limit;
}
bool one_in(uint32_t times)
{
	return below(times) == 0;
}

/* Most stamps are unique. Some are zeros or recur, because a move treats such pages specially. */
struct stamp new_stamp(void)
{
	return (struct stamp){ one_in(12) ? below(COMMON_BODIES) : COMMON_BODIES + ++world->last_stamp, 0 };
}

static inline uint64_t word_of(struct stamp stamp, int word)
{
	if (word == SPOT_WORD && stamp.spot != 0)
		return stamp.spot;
	if (word >= SHORT_WORDS && stamp.body % 8 != 1)
		return 0;
	return word == 0 || stamp.body == 0 ? stamp.body : mix(((uint64_t)stamp.body * WORDS + word) * GOLDEN);
}

void fill(void *page, struct stamp stamp)
{
	for (int word = 0; word < WORDS; word++)
		((uint64_t *)page)[word] = word_of(stamp, word);
}

/* Changes one word, which leaves the rest of a stale page stale. */
void poke(void *page, struct stamp *stamp)
{
	((uint64_t *)page)[SPOT_WORD] = stamp->spot = ++world->last_stamp;
}

bool holds(const void *page, struct stamp stamp, bool or_zeros)
{
	for (int word = 0; word < WORDS; word++) {
		uint64_t found = ((const volatile uint64_t *)page)[word];
		if (found != word_of(stamp, word) && !(or_zeros && found == 0))
			return false;
	}
	return true;
}

bool holds_spot(const void *page, struct stamp stamp)
{
	return ((const uint64_t *)page)[SPOT_WORD] == word_of(stamp, SPOT_WORD);
}

/* Describes a wrong page. Stamps rise with time, so a lower one means that a write was lost. */
const char *difference(const void *page, struct stamp stamp)
{
	static char text[160];
	const uint64_t *words = page;
	int differing = 0;
	for (int word = 0; word < WORDS; word++)
		differing += words[word] != word_of(stamp, word);
	snprintf(text, sizeof text, "has stamp %lu.%lu instead of %u.%u (%d words differ; the newest stamp is %u)", words[0],
	         words[SPOT_WORD] >> 32 ? 0 : words[SPOT_WORD], stamp.body, stamp.spot, differing, world->last_stamp);
	return text;
}
