/*
 * Files are the kernel's. These handlers hide what differs between runs and hosts, because any
 * different value can shift the counters of a JIT compiler, and with them the order of threads.
 */
#pragma once
#include "../calls/calls.h"

/* A path argument. `folder` is a descriptor of the thread, or AT_FDCWD. */
typedef struct {
  int folder;
  char text[PATH_MAX];
} Path;

/* In place of the index of an argument that a call does not have. */
#define NO_ARGUMENT (-1)

/* paths.c */
void read_path(const Thread *t, int folder_at, int text_at, Path *path);
int find_file(const Thread *t, const Path *path, int flags);
int find_parent(const Thread *t, const Path *path);
void name_of(int own, char name[PATH_MAX]);
void name_entry(const Thread *t, const Path *path, char name[PATH_MAX]);
void replace_path(Request *request, int at, const char *path);

/* maps.c */
#define MAPS_LINE (PATH_MAX + 128)
FILE *open_maps(pid_t pid);
/* Reads a line, without its line break. A longer line is cut. */
bool next_mapping(FILE *maps, char line[MAPS_LINE]);
/* Returns false, and changes nothing, if no path opens the file that the line describes. */
bool correct_mapped_path(char line[MAPS_LINE]);

/* open.c */
Handler on_open;

/* attributes.c */
Handler on_access, on_stat, on_statx, on_statfs;

/* changes.c */
Handler on_change, on_path_bind;

/* owners.c */
bool can_have_owner(mode_t mode);
int stat_with_owner(int own, struct stat *file);
bool set_owner(int own, Owner owner);
void own_new_file(const Thread *t, int own);
long change_owner(const Thread *t, int own, Owner wanted);
int store_owners();

/* mappings.c */
Handler on_shared_mmap, on_mremap, on_msync;
void restore_mapped_times();

/* times.c */
void set_trial_start(Nanos real_time, Nanos date);
Nanos from_timespec(struct timespec time);
bool is_stamped(const struct stat *file);
bool is_from_before_trial(const struct stat *file);
bool has_fixed_time(const char *path);
void show_times(struct stat *file, Inode *inode);
void show_start_date(struct stat *file);
void set_modified(int own, Nanos time);
void touch_content(int own);
void touch_new(int own);
void touch_attributes(int own);

/* locks.c */
Handler on_lock;

/* directories.c */
Handler on_getdents;

/* system.c */
const char *system_file_for(const Thread *t, const Path *path);

/* bytecode.c */
void open_bytecode_cache(const char *path);
const char *bytecode_for(const Thread *t, const Path *path);

/* missing.c */
void record_failure(const Thread *t, const Path *path, long result);
void record_socket(const Thread *t);

/* programs.c */
Handler on_execve;
void record_file(int own);
int find_program(const Thread *t);
