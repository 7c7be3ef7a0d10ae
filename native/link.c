/* Reads and writes messages on two FIFOs. */
#include "link.h"

static FILE *input;
static int output = -1;
static Buffer outbox;

void open_link(const char *input_path, const char *output_path) {
  /* Neither open may block, because the simulation may have ended already. */
  int fd = open(input_path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  output = open(output_path, O_RDWR | O_CLOEXEC);
  input = fdopen(fd, "r");
  if (!input || output < 0 || fcntl(fd, F_SETFL, 0)) fail("open the link");
}

void close_link() {
  fclose(input);
  close(output);
}

static bool read_all(void *to, size_t length) {
  for (size_t done = 0; done < length; clearerr(input)) {
    done += fread((char *)to + done, 1, length - done, input);
    if (done < length && (feof(input) || errno != EINTR)) return false;
  }
  return true;
}

const char *read_message(Message *message) {
  static char *bytes;
  if (!read_all(message, sizeof *message)) return nullptr;
  bytes = resize(bytes, message->length);
  return read_all(bytes, message->length) ? bytes : nullptr;
}

void emit(MessageType type, int id, long value, const void *bytes, size_t length) {
  append(&outbox, &(Message){type, id, (double)value, length}, sizeof(Message));
  append(&outbox, bytes, length);
}

size_t emitted_bytes() { return outbox.length; }

static void write_all(const void *bytes, size_t length) {
  for (size_t done = 0; done < length;) {
    long count = TEMP_FAILURE_RETRY(write(output, (const char *)bytes + done, length - done));
    if (count < 0) _exit(1);
    done += count;
  }
}

/* The supervisor stops being a reader of its own output, so it cannot wait for ever at its end. */
void flush_last() {
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", output);
  SCOPED_FD writer = open(link, O_WRONLY);
  if (dup2(writer, output) >= 0) flush_link();
}

void flush_link() {
  write_all(outbox.bytes, outbox.length);
  outbox.length = 0;
}

/* It allocates nothing, and reads on so that the simulation can finish what it is writing. */
[[noreturn]] static void give_up(MessageType type, long value, const char *text) {
  flush_link();
  write_all(&(Message){type, 0, (double)value, strlen(text)}, sizeof(Message));
  write_all(text, strlen(text));
  for (char byte; input && read_all(&byte, 1);) continue;
  _exit(1);
}

void fail(const char *what) {
  char text[PATH_MAX];
  snprintf(text, sizeof text, "%s: %s", what, strerror(errno));
  give_up(M_FAILURE, 0, text);
}

void unsupported(long is_call, const char *name) { give_up(M_UNSUPPORTED, is_call, name); }
