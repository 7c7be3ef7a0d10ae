/*
 * The image has each mapping, and the pages that neither its file nor zeros supply. They are copied
 * back: if they were mapped from the image, MADV_DONTNEED would bring back old bytes, not zeros.
 */
#include "snapshot.h"
#include <sys/mman.h>

#define IS_PRESENT_OR_SWAPPED (3UL << 62)
#define IS_OF_FILE (1UL << 61)
#define BATCH_PAGES 256
#define HUGE_PAGE (2UL << 20)

typedef struct {
  u64 from, to, offset;
  int protection;
  bool is_shared;
  /* No path opens its file. Native libraries are often extracted, loaded and then deleted. */
  bool is_lost;
  char path[PATH_MAX];
} Region;

/* That many bytes follow. A length of 0 ends the pages of a region. */
typedef struct {
  u64 address, length;
} Run;

static FILE *open_regions(const Thread *t) {
  FILE *maps = open_maps(t->tid);
  if (!maps) fail("read the mappings");
  return maps;
}

/* Skips the kernel's regions and the clock's. Closes the file after the last region. */
static bool next_region(FILE *maps, Region *r) {
  for (char line[MAPS_LINE], *rest; next_mapping(maps, line);) {
    r->is_lost = !correct_mapped_path(line);
    r->from = strtoul(line, &rest, 16);
    r->to = strtoul(rest + 1, &rest, 16);
    r->protection = (rest[1] == 'r' ? PROT_READ : 0) | (rest[2] == 'w' ? PROT_WRITE : 0) |
                    (rest[3] == 'x' ? PROT_EXEC : 0);
    r->is_shared = rest[4] == 's';
    r->offset = strtoul(rest + 5, &rest, 16);
    snprintf(r->path, sizeof r->path, "%s", rest + strcspn(rest, "/["));
    if (!starts_with(r->path, "[v") && r->from != PAGE_ADDRESS && r->from != VDSO_ADDRESS)
      return true;
  }
  fclose(maps);
  return false;
}

static bool is_zero(const char *bytes) {
  static const char zeros[LARGEST_PAGE];
  return memcmp(bytes, zeros, PAGE_BYTES) == 0;
}

static void put_run(u64 address, const char *bytes, u64 length) {
  if (length == 0) return;
  put(&(Run){address, length}, sizeof(Run));
  put(bytes, length);
}

/* A page beyond the end of a file cannot be read, and is left out. */
static void save_run(int memory, u64 address, u64 count, bool skips_zeros) {
  static char bytes[BATCH_PAGES * LARGEST_PAGE];
  long length = count ? pread(memory, bytes, count * PAGE_BYTES, (off_t)address) : 0, from = 0;
  for (long at = 0; skips_zeros && at < length; at += (long)PAGE_BYTES) {
    if (!is_zero(bytes + at)) continue;
    put_run(address + from, bytes + from, at - from);
    from = at + (long)PAGE_BYTES;
  }
  if (length > from) put_run(address + from, bytes + from, length - from);
}

static void save_pages(const Region *r, bool needs_all, int page_table, int memory) {
  u64 entries[BATCH_PAGES];
  for (u64 at = r->from; at < r->to; at += BATCH_PAGES * PAGE_BYTES) {
    u64 count = LEAST((r->to - at) / PAGE_BYTES, BATCH_PAGES), first = 0;
    if (pread(page_table, entries, count * sizeof(u64), (off_t)(at / PAGE_BYTES * sizeof(u64))) < 0)
      fail("read the page table");
    for (u64 i = 0; i <= count; i++) {
      if (i < count &&
          (needs_all || (entries[i] & IS_PRESENT_OR_SWAPPED && !(entries[i] & IS_OF_FILE))))
        continue;
      save_run(memory, at + first * PAGE_BYTES, i - first, *r->path != '/');
      first = i + 1;
    }
  }
}

const char *save_memory(const Thread *t) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/pagemap", t->tid);
  SCOPED_FD page_table = open(path, O_RDONLY);
  snprintf(path, sizeof path, "/proc/%d/mem", t->tid);
  SCOPED_FD memory = open(path, O_RDONLY);
  if (page_table < 0 || memory < 0) return "its memory cannot be read";
  const char *why_not = nullptr;
  Region r;
  for (FILE *maps = open_regions(t); next_region(maps, &r);) {
    struct stat file;
    if (r.is_shared && r.is_lost) why_not = "it maps a file that can no longer be found";
    if (r.is_shared && r.protection & PROT_WRITE) why_not = "it has shared memory";
    if (why_not) continue;
    if (r.is_lost) *r.path = 0;
    /* The kernel opens the program's loader, so no call has named that file. */
    if (*r.path == '/' && stat(r.path, &file) == 0 && !is_stamped(&file)) note_path(r.path, false);
    put(&r, offsetof(Region, path));
    put_text(r.path);
    if (!r.is_shared) save_pages(&r, r.is_lost, page_table, memory);
    put(&(Run){}, sizeof(Run));
  }
  put(&(Region){}, offsetof(Region, path));
  return why_not;
}

static void map_region(Thread *t, const Region *r, const char *path, int protection) {
  u64 flags = MAP_FIXED | MAP_NORESERVE | (r->is_shared ? MAP_SHARED : MAP_PRIVATE), fd = ~0UL;
  if (*path == '/') fd = RUN(t, openat, AT_FDCWD, in_scratch(path, strlen(path) + 1), O_RDONLY);
  else flags |= MAP_ANONYMOUS | (strcmp(path, "[stack]") == 0 ? MAP_GROWSDOWN : 0);
  RUN(t, mmap, r->from, r->to - r->from, protection, flags, fd, *path == '/' ? r->offset : 0);
  if (*path == '/') RUN(t, close, fd);
}

/* `whole` is the image. Its position is at the region's first run. */
static void restore_region(Thread *t, const Region *r, const char *path, const char *whole) {
  Run run;
  get(&run, sizeof run);
  int protection = r->protection | (run.length > 0 ? PROT_WRITE : 0);
  map_region(t, r, path, protection);
  /* Page faults take most of the time of the copy. The kernel may have no huge pages. */
  if (run.length > 0 && *path != '/' && r->to - r->from >= HUGE_PAGE)
    inject(t, syscall_site(), (Request){SYS_madvise, {r->from, r->to - r->from, MADV_HUGEPAGE}});
  for (; run.length > 0; get(&run, sizeof run)) {
    if (!(protection & PROT_EXEC ? poke_code : poke)(t, run.address, whole + ftell(image),
                                                     run.length))
      fail("restore the memory");
    fseek(image, (long)run.length, SEEK_CUR);
  }
  if (protection != r->protection) RUN(t, mprotect, r->from, r->to - r->from, r->protection);
}

/* The thread is the only one of a program that has not run yet. */
void restore_memory(Thread *t) {
  struct stat file;
  Region r;
  if (fstat(fileno(image), &file)) fail("read the image");
  char *whole = mmap(nullptr, file.st_size, PROT_READ, MAP_SHARED | MAP_POPULATE, fileno(image), 0);
  if (whole == MAP_FAILED) fail("map the image");
  for (FILE *maps = open_regions(t); next_region(maps, &r);)
    if (*r.path != '[') RUN(t, munmap, r.from, r.to - r.from);
  for (get(&r, offsetof(Region, path)); r.to > 0; get(&r, offsetof(Region, path))) {
    char *path = get_text();
    restore_region(t, &r, path, whole);
    free(path);
  }
  munmap(whole, file.st_size);
}
