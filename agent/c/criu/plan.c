#define _GNU_SOURCE
#include "plan.h"

#include <limits.h>
#include <stdio.h>

#define PLAN_FILE "godwit-plan.log"

struct plan plan;
static char are_on[CHANGE_COUNT];

#define CHANGE_NAME(constant, name) name,
const char *const change_names[] = { CHANGES(CHANGE_NAME) };

#define ENTRY_KIND(kind, ...) { #kind, &plan.kind, sizeof(struct kind##_entry) },
static const struct kind {
	const char *name;
	struct bytes *list;
	size_t bytes;
} kinds[] = { ENTRIES(ENTRY_KIND) };

int is_on(enum change change)
{
	return are_on[change];
}

static int turn_on(const char *name)
{
	for (int at = 0; at < CHANGE_COUNT; at += 1)
		if (strcmp(change_names[at], name) == 0)
			return are_on[at] = 1;
	return 0;
}

/* An entry is its kind, its numbers with a blank before each, a tab, and its text. */
static int add_entry(char *text)
{
	char *numbers = strsep(&text, "\t");
	const char *name = strsep(&numbers, " ");
	const struct kind *kind = kinds, *end = kinds + sizeof(kinds) / sizeof(*kinds);
	while (kind < end && strcmp(kind->name, name) != 0)
		kind += 1;
	if (kind == end || text == NULL)
		return 0;
	append(kind->list, &(const char *){ *text == 0 ? "" : strdup(text) }, sizeof(text));
	for (size_t filled = sizeof(text); filled < kind->bytes; filled += sizeof(int64_t)) {
		const int64_t number = numbers == NULL ? 0 : strtoll(numbers, &numbers, 10);
		append(kind->list, &number, sizeof(number));
	}
	return (numbers == NULL || *numbers == 0) && (kind->list != &plan.on || turn_on(text));
}

int read_plan(const char *folder)
{
	static long done;
	char path[PATH_MAX], *entry = NULL;
	size_t room = 0;
	snprintf(path, sizeof(path), "%s/" PLAN_FILE, folder);
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return 0;
	int is_known = fseek(file, done, SEEK_SET) == 0;
	for (ssize_t bytes; is_known && (bytes = getdelim(&entry, &room, 0, file)) > 0; done += bytes)
		is_known = add_entry(entry);
	free(entry);
	fclose(file);
	return is_known;
}
