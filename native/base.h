/* What every file of the supervisor uses. */
#pragma once
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

typedef uint64_t u64;

#define COUNT(array) (sizeof(array) / sizeof *(array))
/* The page size of the running kernel. */
#define PAGE_BYTES ((u64)getpagesize())
#define LEAST(a, b) ((a) < (b) ? (a) : (b))

/* Reports a failure of the supervisor, with errno, and ends it and all its processes. */
[[noreturn]] void fail(const char *what);

static inline void *resize(void *memory, size_t size) {
  void *resized = realloc(memory, size ? size : 1);
  if (!resized) fail("realloc");
  return resized;
}

#define NEW(type) ((type *)memset(resize(nullptr, sizeof(type)), 0, sizeof(type)))

/* A variable that is part of an image: see snapshot/snapshot.h. It must hold no pointer. */
#define KEPT __attribute__((section("kept")))

/* For a label of assembly code. Otherwise arm64 gets a wrong address for it from the GOT. */
#define HIDDEN __attribute__((visibility("hidden")))

static inline char *copy_text(const char *text) {
  return memcpy(resize(nullptr, strlen(text) + 1), text, strlen(text) + 1);
}

static inline bool starts_with(const char *text, const char *start) {
  return strncmp(text, start, strlen(start)) == 0;
}

static inline bool ends_with(const char *text, const char *end) {
  return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* The target is empty if the link cannot be read. */
static inline void read_link(const char *link, char target[PATH_MAX]) {
  long length = readlink(link, target, PATH_MAX - 1);
  /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): the length is at most the given size. */
  target[length < 0 ? 0 : length] = 0;
}

static inline void close_scoped(const int *fd) {
  if (*fd >= 0) close(*fd);
}

/* Declares a descriptor that is closed at the end of its block. */
#define SCOPED_FD __attribute__((cleanup(close_scoped))) int

typedef struct {
  char *bytes;
  size_t length, capacity;
} Buffer;

static inline void append(Buffer *buffer, const void *bytes, size_t length) {
  if (length == 0) return;
  if (!buffer->bytes || buffer->length + length > buffer->capacity) {
    buffer->capacity = 2 * (buffer->length + length);
    buffer->bytes = resize(buffer->bytes, buffer->capacity);
  }
  memcpy(buffer->bytes + buffer->length, bytes, length);
  buffer->length += length;
}

/* Returns how many are ready, without waiting. */
static inline int poll_now(struct pollfd *fds, size_t count) {
  int ready = TEMP_FAILURE_RETRY(poll(fds, count, 0));
  if (ready < 0) fail("poll");
  return ready;
}

/* An error or a hang-up counts too, also without any `events`. */
static inline bool is_ready(int fd, short events) {
  return poll_now(&(struct pollfd){fd, events, 0}, 1) > 0;
}

/* SplitMix64. */
static inline u64 random_next(u64 *state) {
  u64 z = *state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return z ^ z >> 31;
}

static inline void add_to_hash(u64 *hash, const void *bytes, size_t length) {
  for (size_t done = 0; done < length; done += sizeof(u64)) {
    u64 word = 0;
    memcpy(&word, (const char *)bytes + done, LEAST(length - done, sizeof word));
    word ^= *hash;
    *hash = random_next(&word);
  }
}
