/* State by inode. Unlike a descriptor's number, that stays the same through dup, fork and execve.
 */
#include "calls.h"
#include <search.h>

static int compare(const void *a, const void *b) { return memcmp(a, b, offsetof(Inode, number)); }

/* Creates the entry if there is none. */
Inode *inode_at(u64 device, u64 inode) {
  static void *tree;
  Inode key = {.device = device, .inode = inode};
  Inode **found = tsearch(&key, &tree, compare);
  if (!found) fail("tsearch");
  if (*found == &key) *found = memcpy(NEW(Inode), &key, sizeof key);
  return *found;
}

/* An invalid descriptor gets an empty entry. */
Inode *inode_of(int own) {
  struct stat file = {0};
  fstat(own, &file);
  return inode_at(file.st_dev, file.st_ino);
}

/* Inodes are numbered in the order in which the program first sees them. */
u64 visible_number(Inode *inode) {
  static u64 count;
  if (inode->number == 0) inode->number = ++count;
  return inode->number;
}
