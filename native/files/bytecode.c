/*
 * Python has another heap after compiling a module than after loading its bytecode, and OpenSSL
 * mixes a heap address into its generator. So Python always finds bytecode, and never the host's.
 * A missing file is compiled outside the trial's time, and cached by its source.
 */
#include "files.h"
#include <linux/sched.h>
#include <regex.h>
#include <sys/random.h>
#include <sys/resource.h>

/* Where the program sees the cache, which is read-only there. */
#define CACHE "/ordeal/bytecode/"
/* The compiler gets an id from here down, so the program's next thread keeps its id. */
#define COMPILER_PID 32767
#define COMPILER_PIDS 1000
/* CPU time, so a busy host does not shorten it. */
#define COMPILER_SECONDS 60
/* The script's exit code if it cannot write its output. */
#define WRITE_FAILED 3

/* Flag 1 marks bytecode that Python does not check against its source (PEP 552). */
static char script[] =
    "import sys, marshal, posix, _frozen_importlib_external as e\n"
    "_, name, tag, level = sys.argv\n"
    "assert tag == sys.implementation.cache_tag and sys.version_info >= (3, 7)\n"
    "code = compile(sys.stdin.buffer.read(), name, 'exec', optimize=int(level or 0))\n"
    "data = e.MAGIC_NUMBER + bytes([1] + 11 * [0]) + marshal.dumps(code)\n"
    "try: assert posix.write(1, data) == len(data)\n"
    "except Exception: sys.exit(3)\n";

static int cache = -1;

/* Call it before `enter_root`. Only this descriptor can write to the cache. */
void open_bytecode_cache(const char *path) {
  cache = open(path, O_PATH | O_CLOEXEC);
  if (cache < 0) fail(path);
}

static u64 key_of(const char *path, const struct stat *python, int source) {
  static char part[1 << 16];
  u64 hash = python->st_size;
  add_to_hash(&hash, &python->st_mtim, sizeof python->st_mtim);
  add_to_hash(&hash, path, strlen(path) + 1);
  for (long at = 0, length; (length = pread(source, part, sizeof part, at)) > 0; at += length)
    add_to_hash(&hash, part, length);
  return hash;
}

static long fork_unnoticed() {
  for (pid_t wanted = COMPILER_PID; wanted > COMPILER_PID - COMPILER_PIDS; wanted--) {
    struct clone_args how = {.exit_signal = SIGCHLD, .set_tid = (u64)&wanted, .set_tid_size = 1};
    long pid = syscall(SYS_clone3, &how, sizeof how);
    if (pid >= 0 || errno != EEXIST) return pid;
  }
  return -1;
}

/* The thread's variable that starts with `prefix`, or else only the prefix. */
static char *variable_of(const Thread *t, const char *prefix) {
  char path[64], *line = nullptr;
  size_t room = 0;
  snprintf(path, sizeof path, "/proc/%d/environ", t->tid);
  FILE *file = fopen(path, "re");
  bool found = false;
  while (!found && file && getdelim(&line, &room, 0, file) > 0) found = starts_with(line, prefix);
  if (file) fclose(file);
  if (found) return line;
  free(line);
  return copy_text(prefix);
}

/* Each module gets a new process, because marshal's output depends on what ran before it. */
static void compile(const Thread *t, char **words, int source, const char *target) {
  const char *task = "fill the cache of Python bytecode in node_modules/.cache/ordeal";
  char draft[32];
  u64 unique;
  if (getrandom(&unique, sizeof unique, 0) < 0) fail("getrandom");
  snprintf(draft, sizeof draft, "draft.%lx", unique);
  SCOPED_FD output = openat(cache, draft, O_WRONLY | O_CREAT | O_EXCL, 0644);
  if (output < 0) fail(task);
  long pid = fork_unnoticed();
  if (pid == 0) {
    char *variables[] = {"PYTHONHASHSEED=0", "PYTHONUTF8=1", variable_of(t, "PYTHONHOME="),
                         variable_of(t, "LD_LIBRARY_PATH="), nullptr};
    drop_traps();
    dup2(source, STDIN_FILENO);
    dup2(output, STDOUT_FILENO);
    dup2(open("/dev/null", O_WRONLY), STDERR_FILENO);
    setrlimit(RLIMIT_CPU, &(struct rlimit){COMPILER_SECONDS, COMPILER_SECONDS});
    if (chdir("/") == 0 && drop_capabilities()) execve(words[0], words, variables);
    _exit(1);
  }
  int status = -1;
  if (pid > 0) TEMP_FAILURE_RETRY(waitpid((pid_t)pid, &status, 0));
  /* If another worker was first, its file stays. */
  if (status == 0 && linkat(cache, draft, cache, target, 0) && errno != EEXIST)
    renameat(cache, draft, cache, target);
  unlinkat(cache, draft, 0);
  /* Unlike a syntax error, these failures depend on the host, so going on would change the run. */
  errno = status == SIGKILL ? ECANCELED : ENOSPC;
  if (status == SIGKILL || WEXITSTATUS(status) == WRITE_FAILED) fail(task);
}

/* The file to open in place of `path`, or nullptr. The text is valid until the next call. */
const char *bytecode_for(const Thread *t, const Path *path) {
  static char cached[64];
  static regex_t pattern;
  enum { FOLDER = 1, MODULE, TAG, LEVEL = 5, GROUPS };
  regmatch_t groups[GROUPS];
  if (!ends_with(path->text, ".pyc")) return nullptr;
  if (pattern.re_nsub == 0)
    regcomp(&pattern, "^(.*)__pycache__/([^/]+)\\.(cpython-[0-9]+)(\\.opt-([12]))?\\.pyc$",
            REG_EXTENDED);
  if (regexec(&pattern, path->text, GROUPS, groups, 0)) return nullptr;
#define GROUP(n) (int)(groups[n].rm_eo - groups[n].rm_so), path->text + groups[n].rm_so
  Path module = {.folder = path->folder};
  char tag[32], level[2] = "", python[PATH_MAX], real[PATH_MAX];
  snprintf(module.text, sizeof module.text, "%.*s%.*s.py", GROUP(FOLDER), GROUP(MODULE));
  snprintf(tag, sizeof tag, "%.*s", GROUP(TAG));
  if (groups[LEVEL].rm_so >= 0) level[0] = path->text[groups[LEVEL].rm_so];

  struct stat file;
  SCOPED_FD program = find_program(t);
  SCOPED_FD found = find_file(t, &module, 0);
  record_file(found);
  name_of(program, python);
  name_of(found, real);
  SCOPED_FD source = open(real, O_RDONLY | O_NONBLOCK);
  /* A program that embeds Python cannot be used as its compiler. */
  if (source < 0 || !starts_with(basename(python), "python") || fstat(program, &file))
    return nullptr;
  snprintf(cached, sizeof cached, CACHE "%016lx", key_of(path->text, &file, source));
  char *words[] = {python, "-SsBc", script, module.text, tag, level, nullptr};
  if (access(cached, F_OK)) compile(t, words, source, cached + strlen(CACHE));
  if (stat(cached, &file)) return nullptr;
  inode_for(&file)->is_library = true;
  return cached;
}
