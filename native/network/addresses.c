/* The IP addresses that the program passes and gets. Functions return 0 or a negative errno. */
#include "network.h"

uint32_t own_ip;

struct in6_addr from_ipv4(uint32_t ip) {
  return (struct in6_addr){.s6_addr32 = {0, 0, htonl(0xffff), htonl(ip)}};
}

bool is_wildcard(const struct in6_addr *ip) {
  return IN6_IS_ADDR_V4MAPPED(ip) ? ip->s6_addr32[3] == 0 : IN6_IS_ADDR_UNSPECIFIED(ip);
}

bool is_local(const struct in6_addr *ip) {
  uint32_t v4 = ntohl(ip->s6_addr32[3]);
  if (is_wildcard(ip) || IN6_IS_ADDR_LOOPBACK(ip)) return true;
  return IN6_IS_ADDR_V4MAPPED(ip) && (v4 >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET || v4 == own_ip);
}

/* Reads the address of bind or connect. */
int read_endpoint(const Thread *t, int family, Endpoint *endpoint) {
  union {
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
  } given;
  size_t size = family == AF_INET ? sizeof given.v4 : offsetof(struct sockaddr_in6, sin6_scope_id);
  if ((socklen_t)arg(t, 2) < size) return -EINVAL;
  if (!peek(t, arg(t, 1), &given, size)) return -EFAULT;
  if (given.v4.sin_family != family) return -EAFNOSUPPORT;
  endpoint->ip =
      family == AF_INET ? from_ipv4(ntohl(given.v4.sin_addr.s_addr)) : given.v6.sin6_addr;
  endpoint->port = ntohs(given.v4.sin_port);
  return 0;
}

/* The argument `at` is a buffer, and the next one points to its size. */
int write_sized(const Thread *t, int at, const void *value, socklen_t size) {
  socklen_t room;
  bool is_written = peek(t, arg(t, at + 1), &room, sizeof room) &&
                    poke(t, arg(t, at), value, LEAST(room, size)) &&
                    poke(t, arg(t, at + 1), &size, sizeof size);
  return is_written ? 0 : -EFAULT;
}

/* Writes the address of accept, getsockname or getpeername. */
int write_endpoint(const Thread *t, int family, const Endpoint *endpoint) {
  struct sockaddr_in v4 = {AF_INET, htons(endpoint->port), {endpoint->ip.s6_addr32[3]}, {0}};
  struct sockaddr_in6 v6 = {AF_INET6, htons(endpoint->port), 0, endpoint->ip, 0};
  return family == AF_INET ? write_sized(t, 1, &v4, sizeof v4) : write_sized(t, 1, &v6, sizeof v6);
}

Progress on_socket_name(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  const Socket *s = inode_of(own)->socket;
  if (!s) return DONE;
  if (number_of(t) == SYS_getsockname) return respond(t, write_endpoint(t, s->family, &s->own));
  return respond(t, s->state == CONNECTED ? write_endpoint(t, s->family, &s->peer) : -ENOTCONN);
}
