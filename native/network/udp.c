/*
 * UDP is the kernel's, on a loopback interface. A datagram to another host is dropped, and one to
 * port 53 of this host goes to the simulation, which resolves names.
 */
#include "network.h"
#include <net/if.h>
#include <net/route.h>
#include <sys/ioctl.h>

#define DNS_PORT 53

int name_server;

static struct sockaddr address_of(uint32_t ip, int port) {
  struct sockaddr plain;
  memcpy(&plain, &(struct sockaddr_in){AF_INET, htons(port), {htonl(ip)}, {0}}, sizeof plain);
  return plain;
}

void open_udp() {
  name_server = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  struct sockaddr any = address_of(INADDR_ANY, 0), own = address_of(INADDR_LOOPBACK, DNS_PORT);
  struct ifreq up = {.ifr_name = "lo", .ifr_flags = IFF_UP};
  /* A resolver asks for IPv4 addresses only if the host has one beside 127.0.0.1. */
  struct ifreq alias = {.ifr_name = "lo:0", .ifr_addr = address_of(own_ip, 0)};
  struct ifreq mask = {.ifr_name = "lo:0", .ifr_netmask = address_of(INADDR_NONE, 0)};
  struct rtentry route = {
      .rt_dst = any, .rt_genmask = any, .rt_flags = RTF_UP, .rt_dev = up.ifr_name};
  if (ioctl(name_server, SIOCSIFFLAGS, &up) || ioctl(name_server, SIOCSIFADDR, &alias) ||
      ioctl(name_server, SIOCSIFNETMASK, &mask) || ioctl(name_server, SIOCADDRT, &route) ||
      bind(name_server, &own, sizeof own))
    fail("set up the loopback interface");
}

/* The kernel would choose a port at random. Both families have the port at the same offset. */
static int bind_to_free_port(Inode *inode, int own, struct sockaddr_in6 *address, socklen_t size) {
  if (!address->sin6_port) address->sin6_port = htons(free_port());
  inode->is_unbound_udp = bind(own, (struct sockaddr *)address, size) != 0;
  return inode->is_unbound_udp ? -errno : 0;
}

/* Call it before a call that would bind the socket implicitly. */
void bind_udp(Inode *inode, int own) {
  struct sockaddr_in6 address = {};
  socklen_t size = sizeof address;
  if (inode->is_unbound_udp && getsockname(own, (struct sockaddr *)&address, &size) == 0)
    bind_to_free_port(inode, own, &address, size);
}

Progress on_udp_bind(Thread *t, Inode *inode, int own) {
  struct sockaddr_in6 address = {};
  socklen_t size = LEAST((socklen_t)arg(t, 2), sizeof address);
  if (!peek(t, arg(t, 1), &address, size)) return DONE;
  return respond(t, bind_to_free_port(inode, own, &address, size));
}

void forward_queries() {
  char query[512];
  struct sockaddr_in from = {};
  socklen_t size = sizeof from;
  for (long length; (length = recvfrom(name_server, query, sizeof query, 0,
                                       (struct sockaddr *)&from, &size)) >= 0;)
    emit(M_DNS, ntohs(from.sin_port), 0, query, length);
}

void respond_to_query(const Message *m, const char *bytes) {
  struct sockaddr to = address_of(INADDR_LOOPBACK, m->id);
  sendto(name_server, bytes, m->length, 0, &to, sizeof to);
}
