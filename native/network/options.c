/* Socket options. Those of TCP and IP read back as they were set. Few have an effect. */
#include "network.h"

int option_of(const Socket *s, int level, int name) {
  for (const Option *one = s->options; one < s->options + COUNT(s->options); one++)
    if (one->level == level && one->name == name) return one->value;
  return 0;
}

static void remember(Socket *s, Option option) {
  for (Option *one = s->options; one < s->options + COUNT(s->options); one++) {
    if (one->name != 0 && (one->level != option.level || one->name != option.name)) continue;
    *one = option;
    return;
  }
}

static bool works_on_unix(int level, int name) {
  return level == SOL_SOCKET && name != SO_REUSEPORT;
}

/* SO_LINGER is remembered as whether a close resets the connection. */
Progress on_setsockopt(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Socket *s = inode_of(own)->socket;
  if (!s) return DONE;
  int level = (int)arg(t, 1), name = (int)arg(t, 2), values[2] = {0};
  if (!peek(t, arg(t, 3), values, LEAST((socklen_t)arg(t, 4), sizeof values)))
    return respond(t, -EFAULT);
  bool is_linger = level == SOL_SOCKET && name == SO_LINGER;
  remember(s, (Option){level, name, is_linger ? values[0] && !values[1] : values[0]});
  /* A larger buffer would make a socket writable while it still connects. */
  bool is_too_early = s->state == CONNECTING && name == SO_SNDBUF;
  return works_on_unix(level, name) && !is_too_early ? DONE : respond(t, 0);
}

Progress on_getsockopt(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Socket *s = inode_of(own)->socket;
  if (!s) return DONE;
  int level = (int)arg(t, 1), name = (int)arg(t, 2), value;
  if (!works_on_unix(level, name)) value = option_of(s, level, name);
  else if (name == SO_ERROR) value = take_error(s, own);
  else if (name == SO_DOMAIN) value = s->family;
  else if (name == SO_PROTOCOL) value = IPPROTO_TCP;
  else return DONE;
  return respond(t, write_sized(t, 3, &value, sizeof value));
}
