/* The TCP sockets of an image. Their connections stay open in the simulation. */
#include "snapshot.h"
#include <sys/ioctl.h>

static const int timeout_options[] = {SO_RCVTIMEO, SO_SNDTIMEO};

struct SavedSocket {
  Socket socket;
  int id, unread_bytes;
  /* The peer writes no more. */
  bool has_ended;
  struct timeval timeouts[COUNT(timeout_options)];
  char *unread;
};

const char *save_socket(const Socket *s, int own) {
  if (s->backlog || !is_at_rest(s)) return "a connection is local, or has bytes under way";
  SavedSocket saved = {*s, connection_of(s), .has_ended = is_ready(own, POLLRDHUP)};
  if (s->state > LISTENING) ioctl(own, FIONREAD, &saved.unread_bytes);
  for (size_t i = 0; i < COUNT(timeout_options); i++)
    getsockopt(own, SOL_SOCKET, timeout_options[i], &saved.timeouts[i],
               &(socklen_t){sizeof(struct timeval)});
  char *unread = resize(nullptr, saved.unread_bytes);
  if (saved.unread_bytes > 0 && recv(own, unread, saved.unread_bytes, MSG_PEEK) < 0) fail("recv");
  put(&saved, sizeof saved);
  put(unread, saved.unread_bytes);
  free(unread);
  return nullptr;
}

SavedSocket *read_socket() {
  SavedSocket *saved = NEW(SavedSocket);
  get(saved, sizeof *saved);
  saved->unread = resize(nullptr, saved->unread_bytes);
  get(saved->unread, saved->unread_bytes);
  return saved;
}

static void reconnect(SavedSocket *saved, int own) {
  Socket *s = &saved->socket;
  int end = connect_to_supervisor(own);
  if (saved->unread_bytes > 0 &&
      write(end, saved->unread, saved->unread_bytes) < saved->unread_bytes)
    fail("restore unread bytes");
  if (saved->id == LOCAL_ID) close(end);
  else add_relay(saved->id, end, s, s->state == CONNECTING ? make_unwritable(own) : 0);
  if (saved->id != LOCAL_ID && saved->has_ended) shutdown(end, SHUT_WR);
}

/* `own` is a new Unix socket. */
Socket *restore_socket(SavedSocket *saved, int own) {
  Socket *s = &saved->socket;
  s->relay = nullptr;
  s->next = nullptr;
  set_buffer_size(own);
  for (size_t i = 0; i < COUNT(timeout_options); i++)
    setsockopt(own, SOL_SOCKET, timeout_options[i], &saved->timeouts[i], sizeof(struct timeval));
  if (s->name) bind_again(s, own);
  if (s->state > LISTENING) reconnect(saved, own);
  free(saved->unread);
  return s;
}
