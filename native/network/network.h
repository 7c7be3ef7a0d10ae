/*
 * A TCP socket of the program is a Unix socket. Its bytes reach the other end within the call that
 * writes them, which loopback TCP does not promise. The supervisor holds the other end of each
 * connection, and supplies addresses, options and errors.
 */
#pragma once
#include "../calls/calls.h"
#include <arpa/inet.h>

/* An IPv4 address is mapped to IPv6. `port` is 0 while there is none. */
typedef struct {
  struct in6_addr ip;
  int port;
} Endpoint;

typedef struct {
  int level, name, value;
} Option;

typedef struct Socket {
  int family;
  enum { UNCONNECTED, LISTENING, CONNECTING, CONNECTED, FAILED } state;
  Endpoint own, peer;
  /* The errno that the next call reports, or 0. */
  int error;
  /* No call of connect has reported yet that the connection is established. */
  bool is_unconfirmed;
  /* Those that were set. Unused ones are all zero. */
  Option options[32];
  /* Its other end, while it has a connection. */
  struct Relay *relay;
  /* Once it is bound, its Unix name. */
  int name;
  /* In the list of bound sockets, or in a listener's `backlog`. */
  struct Socket *next;
  /* While LISTENING, the sockets that accept will return, in order. */
  struct Socket *backlog;
} Socket;

/* addresses.c */
extern uint32_t own_ip;
Handler on_socket_name;
struct in6_addr from_ipv4(uint32_t ip);
bool is_wildcard(const struct in6_addr *ip);
bool is_local(const struct in6_addr *ip);
int read_endpoint(const Thread *t, int family, Endpoint *endpoint);
int write_endpoint(const Thread *t, int family, const Endpoint *endpoint);
int write_sized(const Thread *t, int at, const void *value, socklen_t size);

/* unix.c */
int bind_unix(int own);
bool connect_unix(int own, int name);
bool is_bound(int name);
void set_buffer_size(int own);
int connect_to_supervisor(int own);
Inode *open_emulated(Thread *t, u64 flags, int *end);
void mark_readable(int end);
void mark_unreadable(int own);

/* connect.c */
Handler on_socket, on_connect;
size_t make_unwritable(int own);
int take_error(Socket *s, int own);
int transfer_error(Socket *s, int own, short direction);

/* listen.c */
Handler on_bind, on_listen, on_accept;
int free_port();
void bind_again(Socket *s, int own);
bool connect_inside(int own, Socket *client);
void accept_from_simulation(int id, int port, const void *peer_ip);
void report_closed_listeners();

/* options.c */
Handler on_getsockopt, on_setsockopt;
int option_of(const Socket *s, int level, int name);
void report_timeouts(const Socket *s);

/* relay.c */
#define OUTPUT_ID 0
/* In place of an id, for a connection that stays within the machine. */
#define LOCAL_ID INT_MIN
int connection_of(const Socket *s);
bool is_at_rest(const Socket *s);
void join_relays(const Socket *a, const Socket *b);
void serve_local_relays();
void before_write(const Inode *inode, int own);
void flush_last_write();
void add_relay(int id, int fd, Socket *socket, size_t filler);
void list_relays(Buffer *fds);
bool serve_relays(const struct pollfd *fds);
void relay_message(const Message *m, const char *bytes);

/* udp.c */
extern int name_server;
void open_udp();
void bind_udp(Inode *inode, int own);
Progress on_udp_bind(Thread *t, Inode *inode, int own);
void forward_queries();
void respond_to_query(const Message *m, const char *bytes);
