/*
 * Carries the program's output, and the bytes of its connections to and from the simulation. A
 * connection within the machine has two relays, which pass the bytes to each other.
 */
#include "network.h"

/* What a connection within the machine holds beyond its sockets, which take few small writes. */
#define LOCAL_BUFFER_BYTES (1 << 18)

typedef struct Relay {
  struct Relay *next;
  int id;
  /* The supervisor's end; -1 once it is closed. */
  int fd;
  /* The program's end; nullptr for its output. */
  Socket *socket;
  /* While it connects, the bytes that keep it unwritable. */
  size_t filler;
  /* From the program. PAUSED is on the simulation's request. */
  enum { FLOWING, PAUSED, FINISHED } reading;
  /* To the program. The simulation is paused while this has bytes. */
  Buffer unsent;
  /* What follows those bytes. */
  enum { MORE, SHUT_DOWN, CLOSE } then;
  /* For LOCAL_ID, the relay of the other socket while that is open. */
  struct Relay *partner;
} Relay;

static Relay *relays;
/* The only relay that can have unread bytes, unless it is paused. That keeps writes in order. */
static Relay *last_written;
static char chunk[1 << 16];

void add_relay(int id, int fd, Socket *socket, size_t filler) {
  Relay **last = &relays;
  while (*last) last = &(*last)->next;
  *last = NEW(Relay);
  **last = (Relay){.id = id, .fd = fd, .socket = socket, .filler = filler};
  if (socket) socket->relay = *last;
}

void join_relays(const Socket *a, const Socket *b) {
  a->relay->partner = b->relay;
  b->relay->partner = a->relay;
}

/* LOCAL_ID if the simulation has no connection for it. */
int connection_of(const Socket *s) { return s->relay ? s->relay->id : LOCAL_ID; }

/* Whether the socket has no relay, or one that leads to the simulation and holds nothing back. */
bool is_at_rest(const Socket *s) {
  const Relay *r = s->relay;
  return !r || (r->id != LOCAL_ID && r->reading == FLOWING && r->unsent.length == 0);
}

static void close_relay(Relay *r) {
  close(r->fd);
  r->fd = -1;
  if (r->socket) r->socket->relay = nullptr;
  if (r->partner) r->partner->partner = nullptr;
  if (last_written == r) last_written = nullptr;
}

static void abort_relay(Relay *r, int error) {
  r->socket->error = error;
  r->socket->state = FAILED;
  close_relay(r);
}

static struct pollfd awaited_by(const Relay *r) {
  struct pollfd fd = {r->fd, r->unsent.length ? POLLOUT : 0, 0};
  bool is_full = r->partner && r->partner->unsent.length > LOCAL_BUFFER_BYTES;
  if (r->reading == FLOWING && !r->filler && !is_full) fd.events |= POLLIN;
  return fd;
}

/* Appends a pollfd for each relay, for `serve_relays`. */
void list_relays(Buffer *fds) {
  for (Relay **at = &relays; *at;) {
    Relay *r = *at;
    if (r->fd < 0) {
      *at = r->next;
      free(r->unsent.bytes);
      free(r);
      continue;
    }
    struct pollfd fd = awaited_by(r);
    append(fds, &fd, sizeof fd);
    at = &r->next;
  }
}

static void write_unsent(Relay *r, bool was_paused) {
  Buffer *unsent = &r->unsent;
  long sent = unsent->length ? write(r->fd, unsent->bytes, unsent->length) : 0;
  if (sent < 0 && errno != EAGAIN) unsent->length = 0;
  if (sent > 0) memmove(unsent->bytes, unsent->bytes + sent, unsent->length -= sent);
  bool is_paused = unsent->length > 0;
  if (is_paused != was_paused && r->id != LOCAL_ID)
    emit(is_paused ? M_PAUSE : M_RESUME, r->id, 0, nullptr, 0);
  if (!is_paused && r->then == SHUT_DOWN) shutdown(r->fd, SHUT_WR);
  if (!is_paused && r->then == CLOSE) close_relay(r);
}

/* Passes on M_DATA with `length` bytes of `chunk`, M_END, or M_CLOSE with its `error`. */
static void forward(Relay *r, MessageType type, int error, size_t length) {
  Relay *to = r->partner;
  if (r->id != LOCAL_ID) {
    emit(type, r->id, error, chunk, length);
  } else if (!to) {
    /* As in TCP, the first write to a closed socket succeeds, and the next one fails. */
    r->then = CLOSE;
    if (type != M_CLOSE) write_unsent(r, false);
  } else if (error) {
    abort_relay(to, error);
  } else {
    append(&to->unsent, chunk, length);
    if (type != M_DATA) to->then = SHUT_DOWN;
    write_unsent(to, false);
  }
}

static void read_next(Relay *r, bool has_hung_up) {
  long length = r->filler ? 0 : read(r->fd, chunk, sizeof chunk);
  if (length > 0) {
    forward(r, M_DATA, 0, length);
  } else if (has_hung_up) {
    /* As in TCP, closing with unread bytes is a reset. The read then fails. */
    bool resets = length < 0 || (r->socket && option_of(r->socket, SOL_SOCKET, SO_LINGER));
    forward(r, M_CLOSE, resets ? ECONNRESET : 0, 0);
    close_relay(r);
  } else if (length == 0) {
    forward(r, M_END, 0, 0);
    r->reading = FINISHED;
  }
}

static void serve(Relay *r, short events) {
  if (events & ~POLLOUT) read_next(r, events & (POLLHUP | POLLERR));
  else if (events) write_unsent(r, true);
}

static void serve_fully(Relay *r) {
  for (struct pollfd fd = awaited_by(r); poll_now(&fd, 1); fd = awaited_by(r)) serve(r, fd.revents);
}

/* Call it before a program looks at a socket. On loopback, bytes and closes arrive at once. */
void serve_local_relays() {
  static Buffer all;
  all.length = 0;
  for (const Relay *r = relays; r; r = r->next) {
    struct pollfd fd = awaited_by(r);
    if (r->id == LOCAL_ID) append(&all, &fd, sizeof fd);
  }
  struct pollfd *fd = (struct pollfd *)all.bytes;
  if (all.length == 0 || poll_now(fd, all.length / sizeof *fd) == 0) return;
  for (Relay *r = relays; r; r = r->next)
    if (r->id == LOCAL_ID && fd++->revents) serve_fully(r);
}

void flush_last_write() {
  if (last_written) serve_fully(last_written);
  last_written = nullptr;
}

void before_write(const Inode *inode, int own) {
  if (inode->socket) serve_local_relays();
  Relay *r = inode->socket ? inode->socket->relay : nullptr;
  if (inode->is_output && relays && relays->id == OUTPUT_ID) r = relays;
  if (!r) return;
  if (r != last_written || !is_ready(own, POLLOUT)) flush_last_write();
  if (r->fd >= 0) last_written = r;
}

/* Returns whether any was ready. A thread may then have become able to read or write. */
bool serve_relays(const struct pollfd *fds) {
  bool has_served = false;
  for (Relay *r = relays; r; r = r->next, fds++) {
    has_served |= fds->revents != 0;
    if (r->fd >= 0) serve(r, fds->revents);
  }
  return has_served;
}

static void establish(Relay *r) {
  r->socket->state = CONNECTED;
  while (r->filler > 0) {
    long length = read(r->fd, chunk, LEAST(r->filler, sizeof chunk));
    if (length <= 0) fail("read");
    r->filler -= length;
  }
}

void relay_message(const Message *m, const char *bytes) {
  Relay *r = relays;
  while (r && r->id != m->id) r = r->next;
  if (!r || r->fd < 0) return;
  bool was_paused = r->unsent.length > 0;
  if (m->type == M_CLOSE && m->value != 0) {
    abort_relay(r, (int)m->value);
    return;
  }
  if (r->filler) establish(r);
  if (m->type == M_DATA) append(&r->unsent, bytes, m->length);
  if (m->type == M_END) r->then = SHUT_DOWN;
  if (m->type == M_CLOSE) r->then = CLOSE;
  if (m->type == M_PAUSE && r->reading == FLOWING) r->reading = PAUSED;
  if (m->type == M_RESUME && r->reading == PAUSED) r->reading = FLOWING;
  write_unsent(r, was_paused);
}
