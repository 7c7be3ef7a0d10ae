/*
 * An image is one process whose threads all wait, with what the supervisor knows of it. A new
 * supervisor rebuilds the process from it, without any privilege. An image fits only the build of
 * the supervisor that wrote it. src/processes/snapshots is the other side.
 *
 * Each `save_` function returns why the process cannot be restored, or nullptr.
 */
#pragma once
#include "../disk/disk.h"
#include "../network/network.h"

/* start-up.c */
void defer_launch(const char *folders);
bool is_starting_up();
void begin_preload();
void await_launch(char **words, char **variables);
void start_up_message(const Message *m, const char *bytes);
bool is_agent_call(const Thread *t);
Handler on_agent_call;
const char *check_settings(const Thread *t);

/* stream.c */
extern FILE *image;
void put(const void *bytes, size_t length);
void get(void *bytes, size_t length);
void put_text(const char *text);
char *get_text();
void read_proc_link(const Thread *t, const char *name, char target[PATH_MAX]);
long run_call(Thread *t, Request request);
#define RUN(t, name, ...) run_call(t, (Request){SYS_##name, {__VA_ARGS__}})
u64 in_scratch(const void *bytes, size_t length);

/* process.c */
const char *save_process();
void restore_process(char **words, char **variables);

/* memory.c */
const char *save_memory(const Thread *t);
void restore_memory(Thread *t);

/* descriptors.c */
const char *save_descriptors(const Thread *t);
void create_descriptors();
void inherit_descriptors();
void finish_descriptors(Thread *t);

/* sockets.c */
const char *save_socket(const Socket *s, int own);
typedef struct SavedSocket SavedSocket;
SavedSocket *read_socket();
Socket *restore_socket(SavedSocket *saved, int own);

/* named-files.c */
void note_path(const char *path, bool is_listed);
bool must_note_call(long number);
void note_call(Thread *t);
bool is_temporary_folder(int own);
void report_version(const char *path, bool is_listed);
void save_named_files();
void restore_named_files();
void restore_inode(int own, const Inode *saved);

/* touched-files.c */
void note_touched(int own);
void note_unrepeatable();
void report_touched();
