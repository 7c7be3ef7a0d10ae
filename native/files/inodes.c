/* State by inode. Unlike a descriptor's number, that stays the same through dup, fork and execve.
 */
#include "files.h"
#include <search.h>

static int compare(const void *a, const void *b) { return memcmp(a, b, offsetof(Inode, number)); }

/* Whether a new file reuses an inode depends on the host, so it must inherit nothing. */
void reset_inode(Inode *inode) {
  *inode =
      (Inode){inode->device, inode->inode, .modified = NEVER, .changed = NEVER, .accessed = NEVER};
}

/* Creates the entry if there is none. */
Inode *inode_for(const struct stat *file) {
  static void *tree;
  Inode key = {.device = file->st_dev, .inode = file->st_ino};
  Inode **found = tsearch(&key, &tree, compare);
  if (!found) fail("tsearch");
  bool is_new = *found == &key;
  if (is_new) *found = memcpy(NEW(Inode), &key, sizeof key);
  if (is_new || ((*found)->is_removed && file->st_nlink > 0)) reset_inode(*found);
  return *found;
}

/* An invalid descriptor gets an empty entry. */
Inode *inode_of(int own) {
  struct stat file = {};
  fstat(own, &file);
  return inode_for(&file);
}

/* Inodes are numbered in the order in which the program first sees them. */
u64 visible_number(Inode *inode) {
  static KEPT u64 count;
  if (inode->number == 0) inode->number = ++count;
  return inode->number;
}
