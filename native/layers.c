/* `supervisor --layers FOLDER` tries an overlay in that empty folder, and leaves its files there.
 */
#include "supervisor.h"
#include <sched.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

/* src/processes/layer-folder.ts reads these exit codes. Without namespaces, `fail` exits with 1. */
enum { WORKS = 0, NO_OVERLAY = 2, NO_ATTRIBUTES, NO_PROGRAMS };

int try_layers(const char *folder) {
  unshare_with_power(CLONE_NEWNS);
  if (chdir(folder)) return NO_OVERLAY;
  const char *names[] = {"lower", "lower/old", "lower/old/inner", "upper", "work", "all"};
  for (size_t i = 0; i < COUNT(names); i++) mkdir(names[i], 0700);
  const char *options = "lowerdir=lower,upperdir=upper,workdir=work,userxattr,index=off,volatile";
  if (mount("overlay", "all", "overlay", 0, options) || mkdir("all/new", 0700)) return NO_OVERLAY;
  /* Before Linux 6.6, tmpfs has no user attributes, and an overlay on it cannot replace a folder.
   */
  bool has_attributes = !rmdir("all/old/inner") && !rmdir("all/old") && !mkdir("all/old", 0700) &&
                        !setxattr("all/new", "user.ordeal", "1", 1, 0);
  struct statvfs system;
  if (!has_attributes) return NO_ATTRIBUTES;
  return !statvfs(".", &system) && system.f_flag & ST_NOEXEC ? NO_PROGRAMS : WORKS;
}

/* Whether this folder of an overlay's layer hides the folders below it. */
bool is_opaque(const char *folder) {
  char value = 0;
  return getxattr(folder, "user.overlay.opaque", &value, 1) == 1 && value == 'y';
}
