/*
 * Reads /proc/PID/maps. If a file lies in an overlay on another overlay, as in a container, some
 * kernels, such as Linux 6.18, list its path without the mount point of the topmost overlay.
 */
#include "files.h"
#include <mntent.h>
#include <sys/mman.h>

FILE *open_maps(pid_t pid) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/maps", pid);
  return fopen(path, "re");
}

bool next_mapping(FILE *maps, char line[MAPS_LINE]) {
  if (!fgets(line, MAPS_LINE, maps)) return false;
  size_t length = strcspn(line, "\n");
  /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): fgets has ended the line with NUL. */
  for (int next = (unsigned char)line[length]; next != '\n' && next != EOF;) next = getc(maps);
  line[length] = 0;
  return true;
}

/* The device and the inode, which follow the addresses, the permissions and the offset. */
static const char *inode_in(const char *line) {
  for (int skipped = 0; skipped < 3; skipped++) line += strcspn(line, " ") + 1;
  return line;
}

/* Whether two lines have the same device, inode and path. The spaces before the path differ. */
static bool have_same_file(const char *a, const char *b) {
  a = inode_in(a);
  b = inode_in(b);
  size_t length = strcspn(a, " ") + 1;
  length += strcspn(a + length, " ") + 1;
  return strncmp(a, b, length) == 0 &&
         strcmp(a + length + strspn(a + length, " "), b + length + strspn(b + length, " ")) == 0;
}

/*
 * In an overlay, `stat` and the maps can disagree about the device and the inode. So the supervisor
 * maps the file itself, and compares the resulting line of its own maps with `line`.
 */
static bool is_file_of(const char *line, int fd) {
  void *address = mmap(nullptr, 1, PROT_NONE, MAP_PRIVATE, fd, 0);
  if (address == MAP_FAILED) return false;
  char own[MAPS_LINE];
  bool is_same = false;
  FILE *maps = open_maps(getpid());
  while (maps && !is_same && next_mapping(maps, own))
    is_same = strtoul(own, nullptr, 16) == (u64)address && have_same_file(own, line);
  if (maps) fclose(maps);
  munmap(address, 1);
  return is_same;
}

/* Tries `rest` below `folder`. If that is the file of the line, stores its path in `found`. */
static bool try_path(const char *line, const char *folder, const char *rest, char found[PATH_MAX]) {
  char path[2 * MAPS_LINE];
  struct stat file;
  snprintf(path, sizeof path, "%s%s", folder, rest);
  if (stat(path, &file) || !S_ISREG(file.st_mode)) return false;
  SCOPED_FD fd = open(path, O_RDONLY);
  if (!is_file_of(line, fd)) return false;
  name_of(fd, found);
  return true;
}

/* A mount may show just one folder or file of its overlay, so each suffix of the path is tried. */
static bool search_overlays(const char *line, const char *listed, char found[PATH_MAX]) {
  bool is_found = false;
  FILE *mounts = setmntent("/proc/self/mounts", "re");
  for (const struct mntent *mount; mounts && !is_found && (mount = getmntent(mounts));) {
    if (strcmp(mount->mnt_type, "overlay") != 0) continue;
    for (const char *rest = listed; rest && !is_found; rest = strchr(rest + 1, '/'))
      is_found = try_path(line, mount->mnt_dir, rest, found);
    is_found = is_found || try_path(line, mount->mnt_dir, "", found);
  }
  if (mounts) endmntent(mounts);
  return is_found;
}

bool correct_mapped_path(char line[MAPS_LINE]) {
  char found[PATH_MAX], *listed = line + strcspn(line, "/[");
  if (*listed != '/') return true;
  if (!try_path(line, "", listed, found) && !search_overlays(line, listed, found)) return false;
  snprintf(listed, MAPS_LINE - (listed - line), "%s", found);
  return true;
}
