/* The messages between the simulation and the supervisor. Times are in microseconds. */
#pragma once
#include "base.h"

/* In the order of `messageTypes` in src/processes/virtual/link.ts. NUL ends each text. */
typedef enum {
  /* To the supervisor, before the program runs. */
  M_MOUNT,    /* texts: source, target, type (empty to bind), options; id: MountFlags */
  M_VARIABLE, /* text: NAME=value */
  M_WORD,     /* text: the next word of the command */
  M_TRACE,    /* text: a file that gets a line for each call */
  M_USER,     /* id: the user of the program; value: its group */
  M_ADDRESS,  /* value: the IPv4 address of the machine */
  M_START,    /* texts: root, directory, host name, start date, bytecode cache;
                 id: seed; value: the real start */
  /* To the supervisor. */
  M_RUN,    /* value: the time; id: for how long nothing else happens. It runs until M_IDLE. */
  M_WALL,   /* value: the wall clock at time 0 */
  M_SIGNAL, /* value: the signal; id: the process, or 0 for the first */
  M_ACCEPT, /* id: a new connection, below 0; value: its port; bytes: none, or its peer's IP */
  M_OPEN,   /* id: a connection of M_CONNECT, which is now established */
  /* In both directions. `id` is a connection, or 0 for the program's output. */
  M_DATA,
  M_END,   /* the sender writes no more */
  M_CLOSE, /* value: 0, or the errno of an abortive close */
  M_PAUSE, /* the sender wants no M_DATA until its M_RESUME */
  M_RESUME,
  M_DNS, /* a query or its response; id: the resolver's port */
  /* From the supervisor. */
  M_CONNECT,     /* id: a new connection, above 0; bytes: the IP address; value: the port */
  M_LISTEN,      /* value: the port; id: 1 if it listens only on loopback */
  M_UNLISTEN,    /* the same */
  M_TIMEOUTS,    /* id: a connection; bytes: see `report_timeouts` */
  M_REFUSED,     /* bytes: the name of a system call */
  M_EXIT,        /* value: the exit code, as a shell reports it */
  M_PREEMPTED,   /* the run is no longer exact */
  M_UNSUPPORTED, /* the last message. bytes: a name; value: 1 if it is a call that blocks */
  M_FAILURE,     /* the last message. bytes: the reason */
  M_IDLE,        /* id: how far the clock is past M_RUN; value: the next deadline, or -1;
                    bytes: after M_RUN, its Activity */
  /* For stacks.c. */
  M_MAPPING, /* a request, or a response. id: a process; bytes: a line of its /proc/PID/maps */
  M_EXECUTE, /* id: a thread; bytes: the addresses of two functions, and a text for the second */
  M_HOLD,
  /* For disk/disk.h. */
  M_DISK,    /* to the supervisor. value: what it asks and reports */
  M_ASK,     /* id: a thread, which waits for M_PERMIT; bytes: a FileCall */
  M_PERMIT,  /* id: that thread; value: 0, or the errno of its call */
  M_BEGIN,   /* earlier M_OLD and M_NEW belong to a call that has failed */
  M_OLD,     /* value: a position; bytes: what the next M_CHANGED replaced there */
  M_NEW,     /* the same for what it wrote */
  M_CHANGED, /* id: the thread that asked, or 0; bytes: a FileCall */
  M_EDIT,    /* to the supervisor. bytes: a FileCall */
  M_FLUSH,   /* to the supervisor, which responds with M_IDLE and runs no thread */
  M_PATH,    /* bytes: a path that a call has named */
  M_STALL,   /* to the supervisor, bytes: Stalls. From it, id: a thread that it has stalled */
  /* For snapshot/snapshot.h. The id of M_LAUNCH and M_SAVE selects a folder of M_DEFER. */
  M_DEFER,   /* before M_START, which then starts no program. texts: two folders for images */
  M_LAUNCH,  /* text: the image to restore, or empty to start the command */
  M_SAVE,    /* text: a new image. From the supervisor, value: a SaveResult; bytes: the reason */
  M_RELEASE, /* the start-up ends. id: the seed from now on; value: as for M_WALL */
  M_VERSION, /* id: 1 for a listing; text: a path. From the supervisor, value: whether it exists;
                bytes: 16 digits and the path */
  M_TOUCHED, /* bytes: a FileCall with D_ATTRIBUTES */
  M_CLIENT,  /* a thread that creates a Kafka client waits for M_RELEASE */
  M_UNREPEATABLE, /* the program has changed a file in a way that no edit can repeat */
  /* To launcher.c. texts: the input and the output of a new supervisor. */
  M_FIFOS,
  M_FORK,
  /* For a machine from an image. */
  M_IDS,   /* the first message, if any. bytes: see `emulate_ids` */
  M_CHECK, /* texts: a health check. From the supervisor, value: its exit code; bytes: its output */
  /* For busy loops. */
  M_CPU_LIMIT,     /* value: the host's CPU time that the program may use without being idle, or 0.
                      From the supervisor: the program has used it up */
  M_BUSIEST,       /* a request, or a response. id: the busiest thread; value: its process; bytes:
                      three lines with its name, its system call and the file of its code */
  M_SIGNAL_THREAD, /* id: a thread; value: the signal */
} MessageType;

/* With MAY_BIND, a refused overlay becomes a read-only bind, and a failed bind is skipped. */
typedef enum { IS_FILE = 1, IS_READ_ONLY = 2, MAY_BIND = 4 } MountFlags;

/* `length` bytes follow. */
typedef struct {
  int32_t type, id;
  double value;
  u64 length;
} Message;

void open_link(const char *input, const char *output);
void close_link();
/* Returns the bytes, valid until the next call, or nullptr if the simulation has closed the link.
 */
const char *read_message(Message *message);
void emit(MessageType type, int id, long value, const void *bytes, size_t length);
size_t emitted_bytes();
void flush_link();
void flush_last();
[[noreturn]] void unsupported(long is_call, const char *name);
