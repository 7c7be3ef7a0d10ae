/* Reads and writes the image in order, and runs calls in the process that is being restored. */
#include "snapshot.h"

FILE *image;

/* An error shows when the image is closed. */
void put(const void *bytes, size_t length) {
  if (length > 0) fwrite(bytes, 1, length, image);
}

void get(void *bytes, size_t length) {
  if (length > 0 && fread(bytes, 1, length, image) != length) fail("read the image");
}

void put_text(const char *text) {
  size_t length = strlen(text) + 1;
  put(&length, sizeof length);
  put(text, length);
}

/* The caller frees it. */
char *get_text() {
  size_t length = 0;
  get(&length, sizeof length);
  char *text = resize(nullptr, length);
  *text = 0;
  get(text, length);
  return text;
}

void read_proc_link(const Thread *t, const char *name, char target[PATH_MAX]) {
  char link[64];
  snprintf(link, sizeof link, "/proc/%d/%s", t->tid, name);
  read_link(link, target);
}

long run_call(Thread *t, Request request) {
  long result = inject(t, syscall_site(), request);
  errno = (int)-result;
  if (result < 0) fail(call_name(request.number));
  return result;
}

/* Returns the address at which the process finds those bytes. */
u64 in_scratch(const void *bytes, size_t length) {
  memcpy(page->scratch, bytes, LEAST(length, sizeof page->scratch));
  return SCRATCH_ADDRESS;
}
