/*
 * A target includes this file, and then the sources that it tests. Whatever file they open is a copy of the input, and so is
 * their standard input. They refuse an input by returning, or by ending with code 1.
 */
#pragma once
#define _GNU_SOURCE
#include <assert.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

/* A target defines these two. The first prints an input that the second does not refuse. Each call has a process of its own. */
void seed(void);
void fuzz(const char *input, size_t bytes);

#define PUT(...) fwrite(&(__VA_ARGS__), sizeof(__VA_ARGS__), 1, stdout)
/* Takes the input's next bytes. After its end they are zeros. */
void draw(void *into, size_t bytes);
#define DRAW(object) draw(&(object), sizeof(object))
/* Reads memory as the kernel would, so that the sanitizer checks it. Returns 0. */
int check_readable(const void *data, size_t bytes);
int open_input(void);
/* Returns the input with a null byte after it. */
char *input_text(void);
