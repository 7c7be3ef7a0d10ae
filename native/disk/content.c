/* The calls that write, resize, sync, read and close a regular file. */
#include "disk.h"
#include <sys/uio.h>

/* Linux moves no more in one call. */
#define MOST_MOVED 0x7ffff000UL

static u64 vector_length(const Thread *t) {
  static struct iovec pieces[IOV_MAX];
  u64 count = arg(t, 2), total = 0;
  if (count > IOV_MAX || !peek(t, arg(t, 1), pieces, count * sizeof *pieces)) return 0;
  while (count-- > 0) total += pieces[count].iov_len;
  return total;
}

static bool has_flag(const Thread *t, int own, int of_file, u64 of_call) {
  return fcntl(own, F_GETFL) & of_file || (number_of(t) == SYS_pwritev2 && arg(t, 5) & of_call);
}

static FileCall planned_write(const Thread *t, int own) {
  FileCall call = file_call(D_WRITE, own);
  long number = number_of(t);
  bool is_vector = number == SYS_writev || number == SYS_pwritev || number == SYS_pwritev2;
  u64 length = is_vector ? vector_length(t) : arg(t, number == SYS_sendfile ? 3 : 2);
  call.position = -1;
  if (number == SYS_copy_file_range) {
    length = arg(t, 4);
    peek(t, arg(t, 3), &call.position, sizeof call.position);
  } else if (number == SYS_pwrite64 || number == SYS_pwritev || number == SYS_pwritev2) {
    call.position = (off_t)arg(t, 3);
  }
  if (has_flag(t, own, O_APPEND, RWF_APPEND)) call.position = call.size;
  if (call.position < 0) call.position = lseek(own, 0, SEEK_CUR);
  call.position = LEAST(call.position, INT64_MAX / 2);
  call.length = (off_t)LEAST(length, MOST_MOVED);
  return call;
}

/* It writes zeros, or can only extend the file. */
static FileCall planned_allocation(const Thread *t, int own) {
  FileCall call = file_call(D_RESIZE, own);
  off_t from = (off_t)arg(t, 2), end = (off_t)(arg(t, 2) + arg(t, 3));
  if (arg(t, 1) & FALLOC_FL_KEEP_SIZE) end = LEAST(end, call.size);
  call.position = end > call.size ? end : call.size;
  if (arg(t, 1) & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE) && from >= 0 && from < end) {
    call.kind = D_WRITE;
    call.position = from;
    call.length = end - from;
  }
  return call;
}

static FileCall planned_change(const Thread *t, int own) {
  if (number_of(t) == SYS_fallocate) return planned_allocation(t, own);
  if (number_of(t) != SYS_truncate && number_of(t) != SYS_ftruncate) return planned_write(t, own);
  FileCall call = file_call(D_RESIZE, own);
  call.position = (off_t)arg(t, 1);
  return call;
}

/* Call it before a change of that range. */
void report_replaced(int own, off_t from, off_t end) {
  report_stores(own, from, end);
  emit(M_BEGIN, 0, 0, nullptr, 0);
  report_bytes(M_OLD, own, from, end);
}

/* The write has been made, and returns its result when its sync is done. */
static Progress await_sync(Thread *t) {
  return t->call.disk.state == ASKED || t->call.disk.error ? wait_or_fail(t) : DONE;
}

/* Completes a call that writes to the regular file `own`, or changes its size. */
Progress change_content(Thread *t, int own) {
  char path[PATH_MAX];
  bool allocates = number_of(t) == SYS_fallocate;
  if (allocates && arg(t, 1) & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE))
    return respond(t, -EOPNOTSUPP);
  FileCall call = planned_change(t, own);
  name_of(own, path);
  if (call.position < 0) return DONE;
  if (!is_permitted(t, &call, path, "")) return wait_or_fail(t);
  bool is_reported = is_on_disk(&call, path), moves_bytes = call.kind == D_WRITE && !allocates;
  off_t end = call.kind == D_WRITE ? call.position + call.length : call.size;
  if (is_reported) report_replaced(own, call.position, LEAST(end, call.size));
  long result = perform(t, nullptr);
  if (result < 0 || (result == 0 && moves_bytes)) return DONE;
  touch_content(own);
  if (!is_reported) return DONE;
  if (moves_bytes) call.length = result;
  inode_of(own)->is_written = true;
  update_shadow(own, call.position, call.position + call.length);
  report_bytes(M_NEW, own, call.position, call.position + call.length);
  report_change(t->tid, &call, path, "");
  if (!moves_bytes || !has_flag(t, own, O_DSYNC, RWF_SYNC | RWF_DSYNC)) return DONE;
  call.kind = D_SYNC;
  t->call.disk.state = UNASKED;
  t->call.continuation = await_sync;
  return is_permitted(t, &call, path, "") ? DONE : WAITS;
}

/* A trial's files need not survive the host, so the kernel syncs nothing. */
Progress sync_range(Thread *t, int own, off_t position, off_t length) {
  char path[PATH_MAX];
  FileCall call = file_call(D_SYNC, own);
  call.position = position;
  call.length = length;
  name_of(own, path);
  if (t->call.disk.state == UNASKED)
    report_stores(own, position, length ? position + length : call.size);
  return is_permitted(t, &call, path, "") ? respond(t, 0) : wait_or_fail(t);
}

Progress on_sync(Thread *t) {
  struct stat file;
  SCOPED_FD own = borrow(t, arg(t, 0));
  t->call.is_free = true;
  bool is_valid = fstat(own, &file) == 0 && (S_ISREG(file.st_mode) || S_ISDIR(file.st_mode));
  /* Another thread may have closed the descriptor during the sync. */
  return is_valid || t->call.is_retry ? sync_range(t, own, 0, 0) : DONE;
}

Progress on_sync_all(Thread *t) {
  if (!t->call.is_retry) report_all_stores();
  FileCall call = {.kind = D_SYNC_ALL};
  return is_permitted(t, &call, "/", "") ? respond(t, 0) : wait_or_fail(t);
}

/* As `is_permitted`. */
bool may_read(Thread *t, int own) {
  char path[PATH_MAX];
  if (!(disk_mode & ASKS_FOR_READS) && t->call.disk.state == UNASKED) return true;
  FileCall call = file_call(D_READ, own);
  name_of(own, path);
  return is_permitted(t, &call, path, "");
}

Progress on_file_read(Thread *t) {
  t->call.is_free = true;
  SCOPED_FD own = disk_mode & ASKS_FOR_READS ? borrow(t, arg(t, 0)) : -1;
  return may_read(t, own) ? DONE : wait_or_fail(t);
}

/* A last line without an end is complete when its file is closed. */
Progress on_close(Thread *t) {
  struct stat file;
  char path[PATH_MAX];
  t->call.is_free = true;
  SCOPED_FD own = borrow(t, arg(t, 0));
  if (fstat(own, &file) || !S_ISREG(file.st_mode) || !inode_for(&file)->is_written) return DONE;
  if ((fcntl(own, F_GETFL) & O_ACCMODE) == O_RDONLY) return DONE;
  inode_for(&file)->is_written = false;
  FileCall call = file_call(D_CLOSE, own);
  name_of(own, path);
  report_change(0, &call, path, "");
  return DONE;
}
