/* Socket options. Those of TCP and IP read back as they were set. Few have an effect. */
#include "network.h"
#include <netinet/tcp.h>

#define SEGMENT_BYTES 1448

/* The options of TCP that Linux limits, or whose default is not 0. */
static const struct {
  int name, initial, least, most;
} tcp_options[] = {
    {TCP_KEEPIDLE, 7200, 1, 32767},
    {TCP_KEEPINTVL, 75, 1, 32767},
    {TCP_KEEPCNT, 9, 1, 127},
    {TCP_USER_TIMEOUT, 0, 0, INT_MAX},
    {TCP_MAXSEG, SEGMENT_BYTES, 0, 32767},
};

int option_of(const Socket *s, int level, int name) {
  for (const Option *one = s->options; one < s->options + COUNT(s->options); one++)
    if (one->level == level && one->name == name) return one->value;
  for (size_t i = 0; level == IPPROTO_TCP && i < COUNT(tcp_options); i++)
    if (tcp_options[i].name == name) return tcp_options[i].initial;
  return 0;
}

static bool is_in_range(int level, int name, int value) {
  for (size_t i = 0; level == IPPROTO_TCP && i < COUNT(tcp_options); i++)
    if (tcp_options[i].name == name)
      return value >= tcp_options[i].least && value <= tcp_options[i].most;
  return true;
}

/* All zero by default. The first three are zero without keepalive. */
typedef struct {
  int32_t idle_seconds, interval_seconds, probes, user_timeout_ms;
} Timeouts;

static Timeouts timeouts_of(const Socket *s) {
  int user_timeout_ms = option_of(s, IPPROTO_TCP, TCP_USER_TIMEOUT);
  if (!option_of(s, SOL_SOCKET, SO_KEEPALIVE)) return (Timeouts){0, 0, 0, user_timeout_ms};
  return (Timeouts){option_of(s, IPPROTO_TCP, TCP_KEEPIDLE),
                    option_of(s, IPPROTO_TCP, TCP_KEEPINTVL),
                    option_of(s, IPPROTO_TCP, TCP_KEEPCNT), user_timeout_ms};
}

static void report_change(const Socket *s, Timeouts before) {
  Timeouts now = timeouts_of(s);
  if (connection_of(s) != LOCAL_ID && memcmp(&now, &before, sizeof now) != 0)
    emit(M_TIMEOUTS, connection_of(s), 0, &now, sizeof now);
}

/* Call it for a new connection. The simulated network sends the probes and keeps the timers. */
void report_timeouts(const Socket *s) { report_change(s, (Timeouts){}); }

static void remember(Socket *s, Option option) {
  for (Option *one = s->options; one < s->options + COUNT(s->options); one++) {
    if (one->name != 0 && (one->level != option.level || one->name != option.name)) continue;
    *one = option;
    return;
  }
}

static bool works_on_unix(int level, int name) {
  return level == SOL_SOCKET && name != SO_REUSEPORT && name != SO_KEEPALIVE;
}

/* SO_LINGER is remembered as whether a close resets the connection. */
Progress on_setsockopt(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Socket *s = inode_of(own)->socket;
  if (!s) return DONE;
  int level = (int)arg(t, 1), name = (int)arg(t, 2), values[2] = {};
  if (!peek(t, arg(t, 3), values, LEAST((socklen_t)arg(t, 4), sizeof values)))
    return respond(t, -EFAULT);
  bool is_linger = level == SOL_SOCKET && name == SO_LINGER;
  if (!is_in_range(level, name, values[0])) return respond(t, -EINVAL);
  Timeouts before = timeouts_of(s);
  remember(s, (Option){level, name, is_linger ? values[0] && !values[1] : values[0]});
  report_change(s, before);
  /* A larger buffer would make a socket writable while it still connects. */
  bool is_too_early = s->state == CONNECTING && name == SO_SNDBUF;
  return works_on_unix(level, name) && !is_too_early ? DONE : respond(t, 0);
}

/* It has the state and the sizes of segments. Its counters are zero. */
static Progress get_info(Thread *t, const Socket *s, int own) {
  static const uint8_t states[] = {[UNCONNECTED] = TCP_CLOSE,
                                   [LISTENING] = TCP_LISTEN,
                                   [CONNECTING] = TCP_SYN_SENT,
                                   [CONNECTED] = TCP_ESTABLISHED,
                                   [FAILED] = TCP_CLOSE};
  static struct tcp_info info = {.tcpi_snd_mss = SEGMENT_BYTES, .tcpi_rcv_mss = SEGMENT_BYTES};
  bool has_peer_ended = s->state == CONNECTED && is_ready(own, POLLRDHUP);
  info.tcpi_state = has_peer_ended ? TCP_CLOSE_WAIT : states[s->state];
  socklen_t room = 0;
  peek(t, arg(t, 4), &room, sizeof room);
  return respond(t, write_sized(t, 3, &info, LEAST(room, sizeof info)));
}

Progress on_getsockopt(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Socket *s = inode_of(own)->socket;
  int level = (int)arg(t, 1), name = (int)arg(t, 2), value;
  bool asks_for_peer = has_emulated_ids && level == SOL_SOCKET && name == SO_PEERCRED;
  if (!s) return asks_for_peer ? on_peer_credentials(t) : DONE;
  serve_local_relays();
  if (level == IPPROTO_TCP && name == TCP_INFO) return get_info(t, s, own);
  if (!works_on_unix(level, name)) value = option_of(s, level, name);
  else if (name == SO_ERROR) value = take_error(s, own);
  else if (name == SO_DOMAIN) value = s->family;
  else if (name == SO_PROTOCOL) value = IPPROTO_TCP;
  else return DONE;
  return respond(t, write_sized(t, 3, &value, sizeof value));
}
