/*
 * The times of files, on the virtual clock. The time of a modification is also stamped on the real
 * file, to the millisecond. It so survives a restart, and other machines that share the file see
 * it.
 */
#include "../snapshot/snapshot.h"

/* A stamp has these nanoseconds after its millisecond. That tells it from a time of the kernel. */
#define STAMP_MARK 271828
/* 1 January 2000. */
#define LIBRARY_TIME (946684800 * SECOND)
#define MOST_SECONDS 9000000000L

static Nanos trial_start, start_date;

/* The trial began at `real_time` by the host's clock, and at `date` by its own. */
void set_trial_start(Nanos real_time, Nanos date) {
  trial_start = real_time;
  start_date = date;
}

static Nanos round_down(Nanos time, Nanos unit) { return time - (time % unit + unit) % unit; }

static struct timespec to_timespec(Nanos time) {
  Nanos whole = round_down(time, SECOND);
  return (struct timespec){whole / SECOND, time - whole};
}

Nanos from_timespec(struct timespec time) {
  long seconds = time.tv_sec < -MOST_SECONDS ? -MOST_SECONDS : LEAST(time.tv_sec, MOST_SECONDS);
  return seconds * SECOND + time.tv_nsec;
}

bool is_stamped(const struct stat *file) { return file->st_mtim.tv_nsec % MS == STAMP_MARK; }

bool is_from_before_trial(const struct stat *file) {
  return !is_stamped(file) && from_timespec(file->st_mtim) < trial_start;
}

/* A file of the host keeps its time, because build tools decide by it what is out of date. */
static Nanos time_before_trial(const struct stat *file, const Inode *inode) {
  Nanos real = from_timespec(file->st_mtim);
  if (inode->is_library) return LIBRARY_TIME;
  return S_ISREG(file->st_mode) && real < trial_start ? real : start_date;
}

/* Replaces the kernel's times in `file`. */
void show_times(struct stat *file, Inode *inode) {
  Nanos stamp = from_timespec(file->st_mtim) - STAMP_MARK;
  if (is_stamped(file) && (inode->modified == NEVER || round_down(inode->modified, MS) != stamp))
    inode->modified = inode->changed = stamp;
  Nanos modified = inode->modified == NEVER ? time_before_trial(file, inode) : inode->modified;
  file->st_mtim = to_timespec(modified);
  file->st_ctim = to_timespec(inode->changed == NEVER ? modified : inode->changed);
  file->st_atim = to_timespec(inode->accessed == NEVER ? modified : inode->accessed);
}

void show_start_date(struct stat *file) {
  file->st_mtim = file->st_ctim = file->st_atim = to_timespec(start_date);
}

void set_modified(int own, Nanos time) {
  struct stat file;
  if (fstat(own, &file)) return;
  inode_for(&file)->modified = time;
  struct timespec times[] = {{0, UTIME_OMIT}, to_timespec(round_down(time, MS) + STAMP_MARK)};
  /* A device is the host's. If the stamp fails, only this supervisor knows the time. */
  if (!S_ISCHR(file.st_mode)) utimensat(own, "", times, AT_EMPTY_PATH);
}

/* A change takes a moment, so that the next one has a later time. */
void touch_attributes(int own) {
  struct stat file;
  if (fstat(own, &file)) return;
  Inode *inode = inode_for(&file);
  show_times(&file, inode);
  note_touched(own);
  page->now += US;
  inode->changed = clock_value(CLOCK_REALTIME);
}

void touch_content(int own) {
  touch_attributes(own);
  set_modified(own, clock_value(CLOCK_REALTIME));
}

/* For a file that was just created. */
void touch_new(int own) {
  struct stat file;
  if (fstat(own, &file)) return;
  Inode *inode = inode_for(&file);
  reset_inode(inode);
  inode->is_removed = file.st_nlink == 0;
  touch_content(own);
}

/* The JVM hashes the times of these files, and each copy or build of them has other times. */
bool has_fixed_time(const char *path) {
  return ends_with(path, ".jar") || starts_with(path, "/ordeal/jdk");
}
