/* Creates TCP sockets, opens their connections, and reports their errors. */
#include "../files/files.h"
#include "../snapshot/snapshot.h"
#include "network.h"
#include <sys/ioctl.h>

Progress on_socket(Thread *t) {
  int family = (int)arg(t, 0), protocol = (int)arg(t, 2);
  int type = (int)arg(t, 1) & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
  bool is_tcp = type == SOCK_STREAM;
  if ((family != AF_INET && family != AF_INET6) || (!is_tcp && type != SOCK_DGRAM)) return DONE;
  if (is_tcp && protocol != 0 && protocol != IPPROTO_TCP) return respond(t, -EPROTONOSUPPORT);
  long fd = perform(t, is_tcp ? &(Request){SYS_socket, {AF_UNIX, arg(t, 1)}} : nullptr);
  if (fd < 0) return DONE;
  SCOPED_FD own = borrow(t, fd);
  Inode *inode = inode_of(own);
  inode->is_unbound_udp = !is_tcp;
  if (!is_tcp) return DONE;
  set_buffer_size(own);
  inode->socket = NEW(Socket);
  inode->socket->family = family;
  if (family == AF_INET) inode->socket->own.ip = from_ipv4(INADDR_ANY);
  return DONE;
}

/* Returns the pending errno, and clears it. */
int take_error(Socket *s, int own) {
  int error = 0;
  getsockopt(own, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
  if (s->error) error = s->error;
  s->error = 0;
  return error;
}

/* The errno of a read or write for which the Unix socket would give another result, or 0. */
int transfer_error(Socket *s, int own, short direction) {
  if (s->state == UNCONNECTED || s->state == LISTENING)
    return direction == POLLIN ? ENOTCONN : EPIPE;
  if (s->state == CONNECTING) return direction == POLLOUT ? EAGAIN : 0;
  int unread = 0;
  if (s->error && direction == POLLIN) ioctl(own, FIONREAD, &unread);
  return s->error && unread == 0 ? take_error(s, own) : 0;
}

/* Fills its buffer, and returns with how many bytes. */
size_t make_unwritable(int own) {
  static const char filler[1 << 14];
  size_t filled = 0;
  while (is_ready(own, POLLOUT)) {
    long sent = send(own, filler, sizeof filler, MSG_DONTWAIT);
    if (sent < 0) fail("send");
    filled += sent;
  }
  return filled;
}

/* It is not writable until the simulation has opened the connection. */
static void connect_outside(Socket *s, int own) {
  static KEPT int last_id;
  int end = connect_to_supervisor(own);
  add_relay(++last_id, end, s, make_unwritable(own));
  char ip[INET6_ADDRSTRLEN];
  if (IN6_IS_ADDR_V4MAPPED(&s->peer.ip))
    inet_ntop(AF_INET, &s->peer.ip.s6_addr32[3], ip, sizeof ip);
  else inet_ntop(AF_INET6, &s->peer.ip, ip, sizeof ip);
  flush_last_write();
  emit(M_CONNECT, last_id, s->peer.port, ip, strlen(ip));
  begin_preload();
  report_timeouts(s);
}

static void begin(Socket *s, int own) {
  struct in6_addr *ip = &s->peer.ip;
  if (is_wildcard(ip))
    *ip = IN6_IS_ADDR_V4MAPPED(ip) ? from_ipv4(INADDR_LOOPBACK) : in6addr_loopback;
  s->own.ip = is_local(ip) ? *ip : from_ipv4(own_ip);
  if (!s->own.port) s->own.port = free_port();
  s->is_unconfirmed = true;
  s->state = is_local(ip) && connect_inside(own, s) ? CONNECTED : CONNECTING;
  if (s->state == CONNECTING) connect_outside(s, own);
}

/* TCP can connect again after a failure, and a Unix socket cannot, so it is replaced. */
static int renew(Thread *t, Socket *s, int own) {
  u64 fd = arg(t, 0), type = SOCK_STREAM | (fcntl(own, F_GETFL) & O_NONBLOCK);
  u64 flags = attempt(t, (Request){SYS_fcntl, {fd, F_GETFD}}) == FD_CLOEXEC ? O_CLOEXEC : 0;
  u64 fresh = attempt(t, (Request){SYS_socket, {AF_UNIX, type}});
  attempt(t, (Request){SYS_dup3, {fresh, fd, flags}});
  attempt(t, (Request){SYS_close, {fresh}});
  close(own);
  own = borrow(t, fd);
  set_buffer_size(own);
  inode_of(own)->socket = s;
  s->state = UNCONNECTED;
  return own;
}

Progress on_connect(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Inode *inode = inode_of(own);
  Socket *s = inode->socket;
  bind_udp(inode, own);
  if (!s) {
    record_socket(t);
    return DONE;
  }
  if (s->state == FAILED && s->error) return respond(t, -take_error(s, own));
  if (s->state == FAILED) own = renew(t, s, own);
  if (s->state == UNCONNECTED) {
    int error = read_endpoint(t, s->family, &s->peer);
    if (error) return respond(t, error);
    begin(s, own);
    if (!is_blocking(t, own)) return respond(t, -EINPROGRESS);
  }
  if (s->state != CONNECTING) {
    long result = s->is_unconfirmed ? 0 : -EISCONN;
    s->is_unconfirmed = false;
    return respond(t, result);
  }
  if (!is_blocking(t, own)) return respond(t, -EALREADY);
  set_timeout(t, timeout_of(own, POLLOUT));
  if (is_due(t)) return respond(t, -EINPROGRESS);
  if (!is_interrupted(t, 0)) return wait_for(t, own, POLLOUT);
  /* This read is interrupted at once, and the kernel decides whether connect is restarted. */
  perform(t, &(Request){SYS_read, {arg(t, 0), SCRATCH_ADDRESS, 1}});
  return DONE;
}
