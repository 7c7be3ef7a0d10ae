/*
 * A store through a shared mapping makes no call. So a file that is mapped for writing has a
 * shadow: a copy on the host's disk, as the simulation knows the file. What differs from it was
 * stored.
 */
#include "disk.h"

/* The smallest page. */
#define COMPARED_BYTES 4096

typedef struct Shadow {
  struct Shadow *next;
  Inode *inode;
  int file, copy;
} Shadow;

static Shadow *shadows;

/* Call it after a change that the simulation knows. */
void update_shadow(int own, off_t from, off_t end) {
  static char piece[PIECE_BYTES];
  const Shadow *s = shadows ? inode_of(own)->shadow : nullptr;
  if (!s) return;
  if (ftruncate(s->copy, lseek(s->file, 0, SEEK_END))) fail("resize the copy of a mapped file");
  for (off_t at = from; at < end; at += PIECE_BYTES) {
    at = LEAST(next_data(s->file, at, end), next_data(s->copy, at, end));
    long length = at < end ? pread(s->file, piece, LEAST(end - at, PIECE_BYTES), at) : 0;
    if (length <= 0) return;
    if (pwrite(s->copy, piece, length, at) != length) fail("copy a mapped file");
  }
}

void add_shadow(int own) {
  char path[PATH_MAX];
  FileCall call = file_call(D_WRITE, own);
  Inode *inode = inode_of(own);
  name_of(own, path);
  if (inode->shadow || !is_on_disk(&call, path)) return;
  const char *name = "/ordeal/generated/shadow";
  Shadow s = {shadows, inode, open_for_reading(own), open(name, O_RDWR | O_CREAT | O_EXCL, 0600)};
  if (s.copy < 0 || unlink(name)) fail("copy a mapped file");
  inode->shadow = shadows = memcpy(NEW(Shadow), &s, sizeof s);
  update_shadow(own, 0, call.size);
}

int shadowed_file(const Inode *inode) { return inode->shadow->file; }

/* One write, from the first byte of the page that differs to the last. */
static void compare_page(const Shadow *s, off_t at) {
  char now[COMPARED_BYTES], known[COMPARED_BYTES] = {}, path[PATH_MAX];
  long first = 0, end = pread(s->file, now, COMPARED_BYTES, at);
  if (end <= 0 || pread(s->copy, known, end, at) < 0 || memcmp(now, known, end) == 0) return;
  while (now[first] == known[first]) first++;
  while (now[end - 1] == known[end - 1]) end--;
  if (pwrite(s->copy, now, end, at) != end) fail("copy a mapped file");
  FileCall call = file_call(D_WRITE, s->file);
  call.position = at + first;
  call.length = end - first;
  name_of(s->file, path);
  emit(M_BEGIN, 0, 0, nullptr, 0);
  emit(M_OLD, 0, call.position, known + first, call.length);
  emit(M_NEW, 0, call.position, now + first, call.length);
  report_change(0, &call, path, "");
}

void report_stores(int own, off_t from, off_t end) {
  const Shadow *s = shadows ? inode_of(own)->shadow : nullptr;
  for (off_t at = from; s && (at = next_data(s->file, at, end)) < end; at += COMPARED_BYTES) {
    at -= at % COMPARED_BYTES;
    compare_page(s, at);
  }
}

/* Also frees the shadows of removed files. */
void report_all_stores() {
  for (Shadow **at = &shadows; *at;) {
    Shadow *s = *at;
    FileCall call = file_call(D_WRITE, s->file);
    if (call.links > 0) {
      report_stores(s->file, 0, call.size);
      at = &s->next;
      continue;
    }
    *at = s->next;
    s->inode->shadow = nullptr;
    close(s->file);
    close(s->copy);
    free(s);
  }
}
