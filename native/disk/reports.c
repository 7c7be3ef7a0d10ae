/* Asks the simulation about a call on a file, and reports what the call has changed. */
#include "../network/network.h"
#include "disk.h"

int disk_mode;

void permit(pid_t tid, int error) {
  for (Thread *t = threads; t; t = t->next) {
    if (t->tid != tid || t->state == GONE || t->call.disk.state != ASKED) continue;
    t->call.disk.state = ANSWERED;
    t->call.disk.error = error;
    t->state = READY;
  }
}

void set_disk_mode(int mode) {
  disk_mode = mode;
  for (const Thread *t = threads; t && !(mode & ASKS); t = t->next) permit(t->tid, 0);
}

FileCall file_call(FileCallKind kind, int own) {
  struct stat file = {};
  stat_with_owner(own, &file);
  return (FileCall){.kind = kind,
                    .size = file.st_size,
                    .inode = (int64_t)file.st_ino,
                    .mode = file.st_mode,
                    .user = file.st_uid,
                    .group = file.st_gid,
                    .links = file.st_nlink};
}

/* False for a file without a name, for one in memory, and for the supervisor's own. */
bool is_on_disk(const FileCall *call, const char *path) {
  static const char *const others[] = {"/dev/",         "/proc/",           "/sys/",
                                       "/ordeal/proc/", "/ordeal/bytecode", "/ordeal/generated"};
  for (size_t i = 0; i < COUNT(others); i++)
    if (starts_with(path, others[i])) return false;
  return disk_mode & ASKS && *path == '/' && (call->mode == 0 || call->links > 0);
}

void emit_call(MessageType type, pid_t tid, const FileCall *call, const char *path,
               const char *source) {
  static Buffer all;
  all.length = 0;
  append(&all, call, sizeof *call);
  append(&all, path, strlen(path) + 1);
  append(&all, source, strlen(source) + 1);
  emit(type, tid, 0, all.bytes, all.length);
}

/*
 * If it returns false, the handler must return `wait_or_fail`. The simulation sees the thread's
 * earlier sends first, so a crash at one of those does not find the change.
 */
bool is_permitted(Thread *t, const FileCall *call, const char *path, const char *source) {
  if (t->call.disk.state == UNASKED && is_on_disk(call, path)) {
    flush_last_write();
    emit_call(M_ASK, t->tid, call, path, source);
    t->call.disk.state = ASKED;
    yield_to_simulation();
  }
  return t->call.disk.state != ASKED && t->call.disk.error == 0;
}

/* As on Linux, no signal interrupts a wait for the disk. */
Progress wait_or_fail(Thread *t) {
  return t->call.disk.state == ASKED ? WAITS : respond(t, -t->call.disk.error);
}

void report_change(pid_t tid, const FileCall *call, const char *path, const char *source) {
  if (is_on_disk(call, path)) emit_call(M_CHANGED, tid, call, path, source);
}

/* The program's descriptor may be write-only, and its position must not move. */
int open_for_reading(int own) {
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", own);
  int fd = open(link, O_RDONLY | O_CLOEXEC);
  if (fd < 0) fail("read a file that the program changes");
  return fd;
}

/* Skips a hole. */
off_t next_data(int fd, off_t from, off_t end) {
  off_t found = from < end ? lseek(fd, from, SEEK_DATA) : end;
  return found < 0 ? end : found;
}

/* Emits the range in pieces, without those that have only zeros. */
void report_bytes(MessageType type, int own, off_t from, off_t end) {
  static char piece[PIECE_BYTES];
  static const char zeros[PIECE_BYTES];
  if (from >= end) return;
  SCOPED_FD fd = open_for_reading(own);
  for (off_t at = from; at < end; at += PIECE_BYTES) {
    /* Where holes are depends on the host, and the pieces must not. */
    if (end - at > PIECE_BYTES) at += (next_data(fd, at, end) - at) / PIECE_BYTES * PIECE_BYTES;
    long length = at < end ? pread(fd, piece, LEAST(end - at, PIECE_BYTES), at) : 0;
    if (length <= 0) return;
    if (memcmp(piece, zeros, length) != 0) emit(type, 0, at, piece, length);
  }
}
