/*
 * The kernel keeps the files, and the simulation knows what of them is durable. A thread asks before
 * it changes or syncs a file. The supervisor then reports the change with the bytes that it replaced,
 * and takes changes back when the simulation says so. src/processes/disk is the other side.
 */
#pragma once
#include "../files/files.h"

/* The value of M_DISK. Without ASKS, nothing is asked or reported, and a sync does nothing. */
enum { ASKS = 1, ASKS_FOR_READS = 2, REPORTS_PATHS = 4 };

/* In the order of `fileCallKinds` in src/processes/disk/messages.ts. */
typedef enum {
  D_WRITE,
  D_RESIZE, /* position: the new size */
  D_CREATE,
  D_LINK,
  D_REMOVE,
  D_RENAME,
  D_EXCHANGE,
  D_SYNC, /* length: 0 for the whole file */
  D_SYNC_ALL,
  D_READ,
  D_CLOSE,
  D_ZERO,       /* only in M_EDIT */
  D_ATTRIBUTES, /* only in M_TOUCHED and M_EDIT. position: its time in nanoseconds, or -1 */
} FileCallKind;

/* The bytes of M_ASK, M_CHANGED and M_EDIT. The path and the source's path follow, as texts. */
typedef struct {
  int64_t position, length;
  /* From here on, the file before the call. `mode` is 0 if there was none. */
  int64_t size, inode;
  uint32_t mode, user, group, links;
  /* Of the file that a link or a rename gives a new name. */
  uint32_t source_mode;
  FileCallKind kind;
} FileCall;

#define PIECE_BYTES (1 << 15)

/* reports.c */
extern int disk_mode;
void set_disk_mode(int mode);
FileCall file_call(FileCallKind kind, int own);
bool is_on_disk(const FileCall *call, const char *path);
void emit_call(MessageType type, pid_t tid, const FileCall *call, const char *path,
               const char *source);
bool is_permitted(Thread *t, const FileCall *call, const char *path, const char *source);
Progress wait_or_fail(Thread *t);
void permit(pid_t tid, int error);
int open_for_reading(int own);
off_t next_data(int fd, off_t from, off_t end);
void report_bytes(MessageType type, int own, off_t from, off_t end);
void report_change(pid_t tid, const FileCall *call, const char *path, const char *source);

/* content.c */
Handler on_sync, on_sync_all, on_file_read, on_close;
Progress change_content(Thread *t, int own);
Progress sync_range(Thread *t, int own, off_t position, off_t length);
bool may_read(Thread *t, int own);
void report_replaced(int own, off_t from, off_t end);

/* shadows.c */
void add_shadow(int own);
int shadowed_file(const Inode *inode);
void report_stores(int own, off_t from, off_t end);
void report_all_stores();
void update_shadow(int own, off_t from, off_t end);

/* edits.c */
void edit_file(const char *bytes);
