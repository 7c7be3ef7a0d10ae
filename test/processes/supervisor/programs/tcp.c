/* Listens on loopback, and connects to itself under the host name in its argument. */
#include "check.h"
#include <netdb.h>
#include <netinet/tcp.h>

#define AT(address) (struct sockaddr *)&(address), sizeof(address)

static struct sockaddr_in own = {.sin_family = AF_INET}, target;
static int listener, client, server;
static char bytes[1 << 16];

static int option(int fd, int level, int name) {
  int value = -2;
  getsockopt(fd, level, name, &value, &(socklen_t){sizeof value});
  return value;
}

static void open_pair(void) {
  client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(client, AT(target)));
  server = accept4(listener, NULL, NULL, 0);
}

static void refusal(void) {
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(read(fd, bytes, 1));
  SHOW(connect(fd, AT(target)));
  SHOW(await(fd, POLLOUT));
  SHOW(option(fd, SOL_SOCKET, SO_ERROR));
  SHOW(option(fd, SOL_SOCKET, SO_ERROR));
  SHOW(getpeername(fd, (struct sockaddr *)bytes, &(socklen_t){16}));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(client, AT(target)));
  SHOW(listen(listener, 8));
  SHOW(connect(client, AT(target)));
  SHOW(connect(client, AT(target)));
  server = accept(listener, (struct sockaddr *)bytes, &(socklen_t){16});
  SHOW(setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)));
  SHOW(option(client, IPPROTO_TCP, TCP_NODELAY) + option(server, SOL_SOCKET, SO_DOMAIN));
}

static void half_close(void) {
  SHOW(write(client, "a", 1));
  SHOW(shutdown(client, SHUT_WR));
  SHOW(recv(server, bytes, 9, MSG_WAITALL));
  SHOW(write(server, "bc", 2));
  close(server);
  SHOW(recv(client, bytes, 9, MSG_WAITALL));
  SHOW(read(client, bytes, 1));
}

static void reset(void) {
  open_pair();
  write(client, "a", 1);
  await(server, POLLIN);
  close(server);
  SHOW(read(client, bytes, 1));
  SHOW(send(client, "a", 1, MSG_NOSIGNAL));
}

static void closed_peer(void) {
  fd_set exceptions = {0};
  open_pair();
  close(server);
  SHOW(await(client, POLLIN));
  /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): only a few descriptors are open. */
  FD_SET(client, &exceptions);
  long from = now_ms();
  SHOW(select(client + 1, NULL, NULL, &exceptions, &(struct timeval){0, 20000}) == 0 &&
       now_ms() - from >= 20);
  SHOW(send(client, "a", 1, MSG_NOSIGNAL));
  await(client, 0);
  SHOW(send(client, "a", 1, MSG_NOSIGNAL) < 0);
  open_pair();
  setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(server);
  SHOW(read(client, bytes, 1));
}

static void details(void) {
  struct tcp_info info = {0};
  socklen_t size = sizeof info;
  int count = 0;
  open_pair();
  SHOW(getsockopt(client, IPPROTO_TCP, TCP_INFO, &info, &size) + size + info.tcpi_state);
  SHOW(option(client, IPPROTO_TCP, TCP_KEEPIDLE) > 0 &&
       option(client, IPPROTO_TCP, TCP_MAXSEG) > 0);
  SHOW(setsockopt(client, IPPROTO_TCP, TCP_KEEPCNT, &(int){0}, sizeof(int)));
  while (count < 1000 && send(server, bytes, 20, MSG_DONTWAIT) == 20) count++;
  SHOW(count);
  SHOW(recvfrom(client, bytes, 1, 0, (struct sockaddr *)&info, &size) == 1 && size == 0);
  shutdown(server, SHUT_RD);
  SHOW(send(client, "a", 1, MSG_NOSIGNAL));
}

static void shared_port(void) {
  struct sockaddr_in address = {AF_INET, 0, own.sin_addr, {0}};
  int both[2];
  for (int i = 0; i < 2; i++) {
    both[i] = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(both[i], SOL_SOCKET, SO_REUSEPORT, &(int){1}, sizeof(int));
    SHOW(bind(both[i], AT(address)) || listen(both[i], 64));
    getsockname(both[i], (struct sockaddr *)&address, &(socklen_t){sizeof address});
  }
  for (int i = 0; i < 40; i++) (void)connect(socket(AF_INET, SOCK_STREAM, 0), AT(address));
  SHOW(await(both[0], POLLIN) + await(both[1], POLLIN));
}

static void backpressure(void) {
  long written = 0, count;
  open_pair();
  while (written < 1 << 27 && poll(&(struct pollfd){client, POLLOUT, 0}, 1, 300) > 0)
    written += send(client, bytes, sizeof bytes, MSG_DONTWAIT);
  SHOW(written > 0 && written < 1 << 27);
  shutdown(client, SHUT_WR);
  while ((count = read(server, bytes, sizeof bytes)) > 0) written -= count;
  SHOW(written);
}

int main(int count, char **words) {
  own.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  SHOW(bind(listener, AT(own)));
  SHOW(getsockname(listener, (struct sockaddr *)&own, &(socklen_t){sizeof own}));
  target = own;
  memcpy(&target.sin_addr, gethostbyname(words[count - 1])->h_addr, sizeof target.sin_addr);
  refusal();
  half_close();
  reset();
  closed_peer();
  details();
  shared_port();
  backpressure();
  int second = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(second, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  SHOW(bind(second, AT(own)));
  close(listener);
  SHOW(bind(second, AT(own)));
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), AT(target)));
}
