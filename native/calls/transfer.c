/* Reads and writes. */
#include "../disk/disk.h"
#include "../network/network.h"
#include <sys/sysmacros.h>
#include <sys/uio.h>

/* Returns how many bytes of the call are left, and sets `next` to the first piece of them. */
static size_t left_of(const Thread *t, struct iovec *next) {
  static struct iovec pieces[IOV_MAX];
  long number = number_of(t);
  struct msghdr message = {.msg_iov = (void *)arg(t, 1), .msg_iovlen = arg(t, 2)};
  size_t count = 1, total = 0, moved = t->call.moved;
  pieces[0] = (struct iovec){(void *)arg(t, 1), arg(t, number == SYS_sendfile ? 3 : 2)};
  if (number == SYS_sendmsg && !peek(t, arg(t, 1), &message, sizeof message)) return 0;
  if (number == SYS_sendmsg || number == SYS_writev) {
    count = message.msg_iovlen;
    if (count > IOV_MAX || !peek(t, (u64)message.msg_iov, pieces, count * sizeof *pieces)) return 0;
  }
  for (size_t i = 0; i < count; total += pieces[i++].iov_len)
    if (total <= moved)
      *next = (struct iovec){(void *)((u64)pieces[i].iov_base + moved - total),
                             pieces[i].iov_len - (moved - total)};
  return total - moved;
}

static long attempt_without_blocking(Thread *t, int own, Request request) {
  int flags = fcntl(own, F_GETFL);
  fcntl(own, F_SETFL, flags | O_NONBLOCK);
  long result = attempt(t, request);
  fcntl(own, F_SETFL, flags);
  return result;
}

/* The call that moves the `next` piece. */
static Request continuation(const Thread *t, struct iovec next) {
  Request request = request_of(t);
  if (t->call.moved == 0) return request;
  if (request.number == SYS_sendfile) {
    request.args[3] = next.iov_len;
    return request;
  }
  if (request.number == SYS_writev) request.number = SYS_write;
  if (request.number == SYS_sendmsg) request = (Request){SYS_sendto, {arg(t, 0), 0, 0, arg(t, 2)}};
  request.args[1] = (u64)next.iov_base;
  request.args[2] = next.iov_len;
  return request;
}

/* A blocking call that moves all its bytes could block halfway, so it is made in pieces. */
static Progress move_all(Thread *t, int own, short events) {
  struct iovec next = {};
  long result = 1;
  while (result > 0 && left_of(t, &next) > 0) {
    result = attempt_without_blocking(t, own, continuation(t, next));
    if (result > 0) t->call.moved += result;
  }
  if (result == -EAGAIN) {
    set_timeout(t, timeout_of(own, events));
    if (!is_due(t) && !is_interrupted(t, 0)) return wait_for(t, own, events);
    if (!is_due(t) && t->call.moved == 0) return DONE;
  }
  if (t->call.moved > 0) return respond(t, (long)t->call.moved);
  return result > 0 ? DONE : respond(t, result);
}

static Progress read_device(Thread *t, dev_t device) {
  bool is_random = device == makedev(1, 8) || device == makedev(1, 9);
  struct iovec piece = {(void *)arg(t, 1), arg(t, 2)};
  if (!is_random || (number_of(t) == SYS_readv && !peek(t, arg(t, 1), &piece, sizeof piece)))
    return DONE;
  return respond(t, fill_randomly(t, (u64)piece.iov_base, piece.iov_len));
}

/* The other direction of a pipe's end fails at once, and never becomes ready. */
static bool is_only(int own, int mode) { return (fcntl(own, F_GETFL) & O_ACCMODE) == mode; }

/* TCP gives no address of the sender, and a Unix socket does. With no room, none is written. */
static Progress receive_without_address(Thread *t, int own) {
  u64 length_at = number_of(t) == SYS_recvfrom && arg(t, 4) ? arg(t, 5) : 0;
  if (number_of(t) == SYS_recvmsg) length_at = arg(t, 1) + offsetof(struct msghdr, msg_namelen);
  if (!length_at || !is_ready(own, POLLIN)) return when_ready(t, own, POLLIN);
  poke(t, length_at, &(socklen_t){0}, sizeof(socklen_t));
  perform(t, nullptr);
  poke(t, length_at, &(socklen_t){0}, sizeof(socklen_t));
  return DONE;
}

Progress on_read(Thread *t) {
  struct stat file;
  SCOPED_FD own = borrow(t, arg(t, 0));
  if (fstat(own, &file)) return DONE;
  t->call.is_free = S_ISREG(file.st_mode);
  if (t->call.is_free) return may_read(t, own) ? DONE : wait_or_fail(t);
  if (number_of(t) == SYS_read && arg(t, 2) == 0) return DONE;
  if (S_ISFIFO(file.st_mode) && is_only(own, O_WRONLY)) return DONE;
  if (S_ISCHR(file.st_mode) && is_ready(own, POLLIN)) return read_device(t, file.st_rdev);
  const Inode *inode = inode_for(&file);
  if (inode->timer) return read_timer(t, own, inode->timer);
  if (inode->signals) return read_signal(t, own, inode->signals);
  if (inode->socket) serve_local_relays();
  int error = inode->socket && !t->call.moved ? transfer_error(inode->socket, own, POLLIN) : 0;
  if (error) return respond(t, -error);
  bool needs_all =
      number_of(t) == SYS_recvfrom && (arg(t, 3) & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL;
  if (needs_all && is_blocking(t, own)) return move_all(t, own, POLLIN);
  return inode->socket ? receive_without_address(t, own) : when_ready(t, own, POLLIN);
}

Progress on_write(Thread *t) {
  struct stat file;
  struct iovec next;
  SCOPED_FD own = borrow(t, arg(t, 0));
  if (fstat(own, &file)) return DONE;
  Inode *inode = inode_for(&file);
  t->call.is_free = S_ISREG(file.st_mode);
  if (t->call.is_free) return change_content(t, own);
  if (S_ISFIFO(file.st_mode) && is_only(own, O_RDONLY)) return DONE;
  before_write(inode, own);
  bind_udp(inode, own);
  int error = inode->socket && !t->call.moved ? transfer_error(inode->socket, own, POLLOUT) : 0;
  if (error == EAGAIN && is_blocking(t, own)) return wait_for(t, own, POLLOUT);
  if (error) return respond(t, -error);
  if (!is_blocking(t, own)) return DONE;
  bool fits = t->call.moved == 0 && left_of(t, &next) <= PIPE_BUF && is_ready(own, POLLOUT);
  return fits ? DONE : move_all(t, own, POLLOUT);
}

/* Programs take this error to mean that they must copy the bytes themselves. */
Progress on_splice(Thread *t) { return respond(t, -EINVAL); }
