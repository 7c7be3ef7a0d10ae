/* Opening a file: it may be replaced, created or truncated, be a library, or be a FIFO. */
#include "../disk/disk.h"
#include <linux/magic.h>
#include <sys/statfs.h>

static bool is_named_fifo(int own) {
  struct stat file;
  struct statfs disk;
  return fstat(own, &file) == 0 && S_ISFIFO(file.st_mode) && fstatfs(own, &disk) == 0 &&
         disk.f_type != PIPEFS_MAGIC;
}

/* Copying from an empty FIFO would block only if it has a writer. */
static bool has_had_writer(int own) {
  int ends[2];
  if (is_ready(own, POLLIN)) return true;
  if (pipe(ends)) fail("pipe");
  bool has_writer = tee(own, ends[1], 1, SPLICE_F_NONBLOCK) != 0;
  close(ends[0]);
  close(ends[1]);
  return has_writer;
}

/* Waits for the other end. A reader holds its descriptor meanwhile, so that a writer finds it. */
static Progress open_fifo(Thread *t, int flags_at) {
  Request request = request_of(t);
  bool is_reader = (request.args[flags_at] & O_ACCMODE) == O_RDONLY;
  request.args[flags_at] |= O_NONBLOCK;
  long fd = t->call.fifo.is_open ? t->call.fifo.fd : attempt(t, request);
  if (fd == -ENXIO) return try_later(t);
  if (fd < 0) return respond(t, fd);
  t->call.fifo = (typeof(t->call.fifo)){true, (int)fd};
  SCOPED_FD own = borrow(t, fd);
  if (!is_reader || has_had_writer(own)) {
    fcntl(own, F_SETFL, fcntl(own, F_GETFL) & ~O_NONBLOCK);
    return respond(t, fd);
  }
  if (try_later(t) == WAITS) return wait_for(t, own, POLLIN);
  attempt(t, (Request){SYS_close, {fd}});
  return DONE;
}

/* It truncates the file `before`, or creates one if that is -1. */
static Progress open_changing(Thread *t, u64 flags, const Path *path, int before) {
  struct stat file;
  Path real = {.folder = AT_FDCWD};
  bool is_new = before < 0;
  FileCall call = file_call(is_new ? D_CREATE : D_RESIZE, before);
  if (!is_new && !S_ISREG(call.mode)) return DONE;
  if (is_new) name_entry(t, path, real.text);
  else name_of(before, real.text);
  if (!is_permitted(t, &call, real.text, "")) return wait_or_fail(t);
  if (!is_new && is_on_disk(&call, real.text)) report_replaced(before, 0, call.size);
  long fd = perform(t, nullptr);
  record_failure(t, path, fd);
  SCOPED_FD own = fd < 0 ? -1 : borrow(t, fd);
  if (fstat(own, &file) || !S_ISREG(file.st_mode)) return DONE;
  if (is_new) own_new_file(t, own);
  if (is_new) touch_new(own);
  else touch_content(own);
  if (is_new) call = file_call(D_CREATE, own);
  inode_for(&file)->is_written = true;
  update_shadow(own, 0, 0);
  name_of(own, real.text);
  report_change(t->tid, &call, real.text, "");
  if (!is_new || !(flags & O_CREAT)) return DONE;
  SCOPED_FD parent = find_parent(t, &real);
  touch_content(parent);
  return DONE;
}

static void notice_library(const Thread *t, const char *path, int own) {
  if (!ends_with(path, ".so") && !strstr(path, ".so.") && !ends_with(path, ".node") &&
      !ends_with(path, ".jar") && !ends_with(path, ".py"))
    return;
  record_file(own);
  if (ends_with(path, "/libjvm.so")) t->process->is_jvm = true;
}

Progress on_open(Thread *t) {
  long number = number_of(t);
  int at = number == SYS_openat || number == SYS_openat2;
  u64 flags = number == SYS_creat ? O_CREAT | O_WRONLY | O_TRUNC : arg(t, at + 1);
  Path path;
  t->call.is_free = true;
  if (t->call.fifo.is_open) return open_fifo(t, at + 1);
  if (number == SYS_openat2 && !peek(t, arg(t, 2), &flags, sizeof flags)) return DONE;
  read_path(t, at ? 0 : NO_ARGUMENT, at, &path);
  if (trace) fprintf(trace, "  %s\n", path.text);
  /* openat2 can forbid a path outside its folder. */
  bool is_plain = number == SYS_open || number == SYS_openat;
  const char *other = is_plain ? system_file_for(t, &path) : nullptr;
  if (is_plain && !other && (flags & O_ACCMODE) == O_RDONLY) other = bytecode_for(t, &path);
  if (other) {
    Request request = request_of(t);
    replace_path(&request, at, other);
    perform(t, &request);
    return DONE;
  }
  SCOPED_FD own = find_file(t, &path, 0);
  bool may_block = !(flags & (O_NONBLOCK | O_PATH | O_RDWR));
  if (is_plain && may_block && is_named_fifo(own)) return open_fifo(t, at + 1);
  bool is_new = (own < 0 && flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE;
  if (own < 0 && !is_new) record_failure(t, &path, -ENOENT);
  if (is_new || flags & O_TRUNC) return open_changing(t, flags, &path, is_new ? -1 : own);
  if (own < 0) return DONE;
  if (has_fixed_time(path.text)) inode_of(own)->is_library = true;
  notice_library(t, path.text, own);
  return DONE;
}
