/* Carries the program's output, and the bytes of its connections to and from the simulation. */
#include "network.h"

typedef struct Relay {
  struct Relay *next;
  int id;
  /* The supervisor's end; -1 once it is closed. */
  int fd;
  /* The program's end; NULL for its output. */
  Socket *socket;
  /* While it connects, the bytes that keep it unwritable. */
  size_t filler;
  /* From the program. PAUSED is on the simulation's request. */
  enum { FLOWING, PAUSED, FINISHED } reading;
  /* To the program. The simulation is paused while this has bytes. */
  Buffer unsent;
  /* What follows those bytes. */
  enum { MORE, SHUT_DOWN, CLOSE } then;
} Relay;

static Relay *relays;
static char chunk[1 << 16];

void add_relay(int id, int fd, Socket *socket, size_t filler) {
  Relay **last = &relays;
  while (*last) last = &(*last)->next;
  *last = NEW(Relay);
  **last = (Relay){.id = id, .fd = fd, .socket = socket, .filler = filler};
}

static void close_relay(Relay *r) {
  close(r->fd);
  r->fd = -1;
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
    struct pollfd fd = {r->fd, r->unsent.length ? POLLOUT : 0, 0};
    if (r->reading == FLOWING && !r->filler) fd.events |= POLLIN;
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
  if (is_paused != was_paused) emit(is_paused ? M_PAUSE : M_RESUME, r->id, 0, NULL, 0);
  if (!is_paused && r->then == SHUT_DOWN) shutdown(r->fd, SHUT_WR);
  if (!is_paused && r->then == CLOSE) close_relay(r);
}

static void read_next(Relay *r, bool has_hung_up) {
  long length = r->filler ? 0 : read(r->fd, chunk, sizeof chunk);
  if (length > 0) {
    emit(M_DATA, r->id, 0, chunk, length);
  } else if (has_hung_up) {
    /* As in TCP, closing with unread bytes is a reset. The read then fails. */
    bool resets = length < 0 || (r->socket && option_of(r->socket, SOL_SOCKET, SO_LINGER));
    emit(M_CLOSE, r->id, resets ? ECONNRESET : 0, NULL, 0);
    close_relay(r);
  } else if (length == 0) {
    emit(M_END, r->id, 0, NULL, 0);
    r->reading = FINISHED;
  }
}

/* Returns whether any was ready. A thread may then have become able to read or write. */
bool serve_relays(const struct pollfd *fds) {
  bool has_served = false;
  for (Relay *r = relays; r; r = r->next, fds++) {
    has_served |= fds->revents != 0;
    if (fds->revents & ~POLLOUT) read_next(r, fds->revents & (POLLHUP | POLLERR));
    else if (fds->revents) write_unsent(r, true);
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
    r->socket->error = (int)m->value;
    r->socket->state = FAILED;
    close_relay(r);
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
