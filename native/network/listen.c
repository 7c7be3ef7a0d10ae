/* Ports, listeners, and the connections that wait to be accepted. */
#include "../files/files.h"
#include "network.h"

#define FIRST_FREE_PORT 32768
#define FREE_PORTS 28232
/* Below the kernel's own limit, at which a connect of the supervisor would block. */
#define MOST_WAITING 4000

static Socket *bound;

static bool is_on_loopback(const Socket *s) {
  const struct in6_addr *ip = &s->own.ip;
  return IN6_IS_ADDR_LOOPBACK(ip) ||
         (IN6_IS_ADDR_V4MAPPED(ip) && ip->s6_addr[12] == IN_LOOPBACKNET);
}

/* Also frees their ports. */
void report_closed_listeners() {
  for (Socket **at = &bound; *at;) {
    Socket *s = *at;
    if (is_bound(s->name)) {
      at = &s->next;
      continue;
    }
    if (s->state == LISTENING) emit(M_UNLISTEN, is_on_loopback(s), s->own.port, nullptr, 0);
    *at = s->next;
  }
}

int free_port() {
  static KEPT unsigned count;
  for (int left = FREE_PORTS; left > 0; left--) {
    int port = FIRST_FREE_PORT + (int)(count++ % FREE_PORTS);
    const Socket *s = bound;
    while (s && s->own.port != port) s = s->next;
    if (!s) return port;
  }
  errno = EADDRINUSE;
  fail("find a free port");
}

static bool covers(const Socket *s, const Endpoint *to) {
  if (s->own.port != to->port) return false;
  if (!is_wildcard(&s->own.ip)) return IN6_ARE_ADDR_EQUAL(&s->own.ip, &to->ip);
  if (IN6_IS_ADDR_V4MAPPED(&to->ip)) return !option_of(s, IPPROTO_IPV6, IPV6_V6ONLY);
  return !IN6_IS_ADDR_V4MAPPED(&s->own.ip);
}

static bool have_option(const Socket *a, const Socket *b, int name) {
  return option_of(a, SOL_SOCKET, name) && option_of(b, SOL_SOCKET, name);
}

static bool is_in_use(const Socket *s) {
  report_closed_listeners();
  for (const Socket *other = bound; other; other = other->next) {
    bool may_share = have_option(s, other, SO_REUSEPORT) ||
                     (have_option(s, other, SO_REUSEADDR) && other->state != LISTENING);
    if (other != s && !may_share && (covers(other, &s->own) || covers(s, &other->own))) return true;
  }
  return false;
}

static void take_port(Socket *s, int own) {
  if (!s->own.port) s->own.port = free_port();
  s->name = bind_unix(own);
  s->next = bound;
  bound = s;
}

/* For a socket of an image. */
void bind_again(Socket *s, int own) {
  take_port(s, own);
  if (s->state == LISTENING && listen(own, MOST_WAITING)) fail("listen");
}

Progress on_bind(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Inode *inode = inode_of(own);
  Socket *s = inode->socket;
  if (inode->is_unbound_udp) return on_udp_bind(t, inode, own);
  if (!s) return on_path_bind(t);
  Socket wanted = *s;
  int error = s->own.port ? -EINVAL : read_endpoint(t, s->family, &wanted.own);
  if (error) return respond(t, error);
  if (!is_local(&wanted.own.ip)) return respond(t, -EADDRNOTAVAIL);
  if (is_in_use(&wanted)) return respond(t, -EADDRINUSE);
  s->own = wanted.own;
  take_port(s, own);
  return respond(t, 0);
}

Progress on_listen(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Socket *s = inode_of(own)->socket;
  if (!s) return DONE;
  if (s->state != UNCONNECTED) return respond(t, s->state == LISTENING ? 0 : -EINVAL);
  if (!s->name) take_port(s, own);
  if (is_in_use(s)) return respond(t, -EADDRINUSE);
  if (listen(own, MOST_WAITING)) fail("listen");
  s->state = LISTENING;
  emit(M_LISTEN, is_on_loopback(s), s->own.port, nullptr, 0);
  return respond(t, 0);
}

/* Listeners that share a port so take connections in turn. */
static void move_to_end(Socket *listener) {
  Socket **at = &bound;
  while (*at != listener) at = &(*at)->next;
  for (*at = listener->next; *at;) at = &(*at)->next;
  *at = listener;
  listener->next = nullptr;
}

/* Connects `own` to the listener. Returns the socket that it will accept, or nullptr. */
static Socket *enqueue(Socket *listener, int own, Endpoint from, Endpoint to) {
  if (listener->state != LISTENING || !covers(listener, &to)) return nullptr;
  Socket **last = &listener->backlog;
  int waiting = 0;
  for (; *last; last = &(*last)->next) waiting++;
  if (waiting >= MOST_WAITING || !connect_unix(own, listener->name)) return nullptr;
  Socket *s = *last = NEW(Socket);
  *s = (Socket){.family = listener->family, .state = CONNECTED, .own = to, .peer = from};
  memcpy(s->options, listener->options, sizeof s->options);
  if (option_of(listener, SOL_SOCKET, SO_REUSEPORT)) move_to_end(listener);
  return s;
}

/* Returns whether the program itself listens at the client's peer. */
bool connect_inside(int own, Socket *client) {
  int end = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
  set_buffer_size(end);
  for (Socket *listener = bound; listener; listener = listener->next) {
    Socket *server = enqueue(listener, end, client->own, client->peer);
    /* Other machines reach a listener on any address under this one's name, and so does it. */
    uint32_t ips[] = {ntohl(client->peer.ip.s6_addr32[3]), ntohl(listener->own.ip.s6_addr32[3])};
    if (!server && (ips[0] == own_ip || (ips[0] == INADDR_LOOPBACK && ips[1] == own_ip)))
      server = enqueue(listener, end, client->own, (Endpoint){listener->own.ip, client->peer.port});
    if (!server) continue;
    add_relay(LOCAL_ID, end, server, 0);
    add_relay(LOCAL_ID, connect_to_supervisor(own), client, 0);
    join_relays(client, server);
    return true;
  }
  close(end);
  return false;
}

static bool is_listening_at(const Endpoint *to) {
  for (const Socket *s = bound; s; s = s->next)
    if (s->state == LISTENING && covers(s, to)) return true;
  return false;
}

/* Without `peer_ip` the peer appears to be local, for a server that trusts only loopback. */
void accept_from_simulation(int id, int port, const void *peer_ip) {
  int end = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
  set_buffer_size(end);
  Socket *s = nullptr;
  bool can_show_peer = peer_ip && is_listening_at(&(Endpoint){from_ipv4(own_ip), port});
  for (Socket *listener = bound; listener && !s; listener = listener->next) {
    Endpoint to = {from_ipv4(peer_ip ? own_ip : INADDR_LOOPBACK), port};
    if (!covers(listener, &to) && can_show_peer) continue;
    if (!covers(listener, &to))
      to.ip = is_wildcard(&listener->own.ip) ? in6addr_loopback : listener->own.ip;
    Endpoint from = {to.ip, free_port()};
    if (peer_ip && to.ip.s6_addr32[3] == htonl(own_ip))
      memcpy(&from.ip.s6_addr32[3], peer_ip, sizeof own_ip);
    s = enqueue(listener, end, from, to);
  }
  if (s) {
    add_relay(id, end, s, 0);
    report_timeouts(s);
  } else {
    close(end);
    emit(M_CLOSE, id, ECONNRESET, nullptr, 0);
  }
}

Progress on_accept(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Socket *listener = inode_of(own)->socket;
  if (!listener || !listener->backlog) return when_ready(t, own, POLLIN);
  Request request = request_of(t);
  request.args[1] = request.args[2] = 0;
  long fd = perform(t, &request);
  if (fd < 0) return DONE;
  SCOPED_FD accepted = borrow(t, fd);
  Socket *s = inode_of(accepted)->socket = listener->backlog;
  listener->backlog = s->next;
  set_buffer_size(accepted);
  if (arg(t, 1)) write_endpoint(t, s->family, &s->peer);
  return DONE;
}
