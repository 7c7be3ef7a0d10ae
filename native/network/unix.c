/* The Unix sockets behind the program's descriptors. A name is a number in the abstract namespace.
 */
#include "network.h"

/* The kernel doubles it. It is fixed, because the default is a setting of the host. */
#define BUFFER_BYTES 106496

typedef struct {
  sa_family_t family;
  char abstract[2];
  int name;
} UnixAddress;

#define ADDRESS(name) (struct sockaddr *)&(UnixAddress){AF_UNIX, {0}, name}, sizeof(UnixAddress)

/* Returns its new name. */
int bind_unix(int own) {
  static int last;
  if (bind(own, ADDRESS(++last))) fail("bind");
  return last;
}

bool connect_unix(int own, int name) { return connect(own, ADDRESS(name)) == 0; }

/* The kernel frees a name with the last descriptor of its socket, so close needs no handler. */
bool is_bound(int name) {
  static int probe = -1;
  if (probe < 0) probe = socket(AF_UNIX, SOCK_STREAM, 0);
  if (bind(probe, ADDRESS(name))) return true;
  close(probe);
  probe = -1;
  return false;
}

void set_buffer_size(int own) {
  setsockopt(own, SOL_SOCKET, SO_SNDBUF, &(int){BUFFER_BYTES}, sizeof(int));
  setsockopt(own, SOL_SOCKET, SO_RCVBUF, &(int){BUFFER_BYTES}, sizeof(int));
}

/* Returns the supervisor's end. */
int connect_to_supervisor(int own) {
  static int listener, name;
  if (!name) {
    listener = socket(AF_UNIX, SOCK_STREAM, 0);
    name = bind_unix(listener);
    listen(listener, 1);
  }
  int end = connect_unix(own, name) ? accept4(listener, nullptr, nullptr, SOCK_NONBLOCK) : -1;
  if (end < 0) fail("connect to the supervisor");
  set_buffer_size(end);
  return end;
}

/*
 * Completes the call with a socket in place of a timerfd or signalfd. It carries only readiness,
 * and the handler of read supplies the data. Returns nullptr if the call has failed.
 */
Inode *open_emulated(Thread *t, u64 flags, int *end) {
  long fd = perform(t, &(Request){SYS_socket, {AF_UNIX, SOCK_STREAM | flags}});
  if (fd < 0) return nullptr;
  SCOPED_FD own = borrow(t, fd);
  *end = connect_to_supervisor(own);
  return inode_of(own);
}

void mark_readable(int end) { send(end, "", 1, 0); }

void mark_unreadable(int own) {
  char marks[512];
  while (recv(own, marks, sizeof marks, MSG_DONTWAIT) > 0) continue;
}
