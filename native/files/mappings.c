/*
 * A write through a shared mapping makes no call. The file's times move when it is mapped for
 * writing and at msync. The kernel's own updates depend on when the host writes pages back.
 */
#include "../disk/disk.h"
#include "../snapshot/snapshot.h"
#include <sys/mman.h>

typedef struct Mapping {
  struct Mapping *next;
  const Process *process;
  u64 address, length, position;
  const Inode *inode;
  char *path;
} Mapping;

/* The newest is first. */
static Mapping *mappings;

Progress on_shared_mmap(Thread *t) {
  struct stat file;
  char path[PATH_MAX];
  t->call.is_free = true;
  if (!(arg(t, 2) & PROT_WRITE)) return DONE;
  SCOPED_FD own = borrow(t, arg(t, 4));
  if (fstat(own, &file) || !S_ISREG(file.st_mode) || file.st_nlink == 0) return DONE;
  long address = perform(t, nullptr);
  if (address < 0) return DONE;
  /* A cached step of a start-up would miss the writes through this mapping. */
  note_unrepeatable();
  touch_content(own);
  name_of(own, path);
  Mapping mapping = {mappings,  t->process,       address, arg(t, 1),
                     arg(t, 5), inode_for(&file), nullptr};
  mapping.path = copy_text(path);
  add_shadow(own);
  mappings = memcpy(NEW(Mapping), &mapping, sizeof mapping);
  return DONE;
}

/* A child has the mappings of its parent. */
static const Mapping *mapping_at(const Process *p, u64 address) {
  for (; p; p = p->parent)
    for (const Mapping *m = mappings; m; m = m->next)
      if (m->process == p && address - m->address < m->length) return m;
  return nullptr;
}

Progress on_mremap(Thread *t) {
  const Mapping *m = mapping_at(t->process, arg(t, 0));
  t->call.is_free = true;
  long address = m ? perform(t, nullptr) : -1;
  if (address < 0) return DONE;
  u64 position = m->position + arg(t, 0) - m->address;
  Mapping moved = {mappings, t->process, address, arg(t, 2), position, m->inode, m->path};
  mappings = memcpy(NEW(Mapping), &moved, sizeof moved);
  return DONE;
}

Progress on_msync(Thread *t) {
  const Mapping *m = mapping_at(t->process, arg(t, 0));
  t->call.is_free = true;
  if (arg(t, 0) % PAGE_BYTES != 0) return DONE;
  if (!m) return respond(t, 0);
  /* The file may have been renamed. */
  SCOPED_FD own = m->inode->shadow ? dup(shadowed_file(m->inode)) : open(m->path, O_PATH);
  if (!t->call.is_retry) touch_content(own);
  if (!(arg(t, 2) & MS_SYNC) || arg(t, 1) == 0) return respond(t, 0);
  u64 length = (LEAST(arg(t, 1), m->length) + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
  return sync_range(t, own, (off_t)(m->position + arg(t, 0) - m->address), (off_t)length);
}

/* Call it when all processes have ended. It renews the stamps that the kernel has overwritten. */
void restore_mapped_times() {
  for (const Mapping *m = mappings; m; m = m->next) {
    struct stat file;
    SCOPED_FD own = open(m->path, O_PATH);
    if (fstat(own, &file) || is_stamped(&file)) continue;
    Nanos modified = inode_for(&file)->modified;
    if (modified != NEVER) set_modified(own, modified);
  }
}
