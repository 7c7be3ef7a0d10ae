/* Starts the program in a state that does not depend on what started the supervisor. */
#include "network/network.h"
#include <grp.h>
#include <sys/personality.h>
#include <sys/resource.h>

#define CANNOT_EXECUTE 127

/* 0 to stay the present user. */
static uid_t own_user;
static gid_t own_group;

void set_user(uid_t user, gid_t group) {
  own_user = user;
  own_group = group;
}

/* The user must own the output, or the program could not open /dev/stdout. */
static bool become_user() {
  return own_user == 0 || !(fchown(STDOUT_FILENO, own_user, own_group) || setgroups(0, nullptr) ||
                            setgid(own_group) || setuid(own_user));
}

static void set_limit(int resource, rlim_t wanted, bool is_hard) {
  struct rlimit limit;
  getrlimit(resource, &limit);
  limit.rlim_cur = LEAST(wanted, limit.rlim_max);
  if (is_hard) limit.rlim_max = limit.rlim_cur;
  setrlimit(resource, &limit);
}

void raise_descriptor_limit() { set_limit(RLIMIT_NOFILE, RLIM_INFINITY, false); }

[[noreturn]] static void become_program(char **words, char **variables, int output,
                                        void (*inherit)()) {
  dup2(open("/dev/null", O_RDONLY), STDIN_FILENO);
  dup2(output, STDOUT_FILENO);
  dup2(output, STDERR_FILENO);
  if (inherit) inherit();
  else syscall(SYS_close_range, 3, ~0U, 0);
  setsid();
  sigprocmask(SIG_SETMASK, &(sigset_t){}, nullptr);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  set_limit(RLIMIT_CORE, 0, true);
  set_limit(RLIMIT_NOFILE, 1 << 16, true);
  set_limit(RLIMIT_STACK, 8 << 20, false);
  environ = variables;
  /* The counter is trapped last, because earlier steps allocate memory, which may read it. */
  if (drop_capabilities() && become_user() && install_filter() && trap_counter())
    execvp(words[0], words);
  perror(words[0]);
  _exit(CANNOT_EXECUTE);
}

/* The process is stopped before its execve. `inherit`, if given, arranges its descriptors. */
Process *launch_writing_to(int output, char **words, char **variables, void (*inherit)()) {
  int gate[2];
  if (pipe(gate)) fail("pipe");
  if (personality(ADDR_NO_RANDOMIZE) < 0) fail("turn off address randomization");
  raise_descriptor_limit();
  pid_t pid = fork();
  if (pid < 0) fail("fork");
  if (pid == 0) {
    close(gate[1]);
    if (read(gate[0], &(char){0}, 1) < 0) _exit(CANNOT_EXECUTE);
    become_program(words, variables, output, inherit);
  }
  long options = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                 PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD;
  if (ptrace(PTRACE_SEIZE, pid, 0, options) || ptrace(PTRACE_INTERRUPT, pid, 0, 0)) fail("ptrace");
  TEMP_FAILURE_RETRY(waitpid(pid, nullptr, __WALL));
  close(gate[0]);
  close(gate[1]);
  return add_process(pid, nullptr)->process;
}

/* The same for the machine's own program, whose output goes to the simulation. */
Process *launch(char **words, char **variables, void (*inherit)()) {
  int output[2];
  if (pipe(output)) fail("pipe");
  Process *p = launch_writing_to(output[1], words, variables, inherit);
  close(output[1]);
  inode_of(output[0])->is_output = true;
  fcntl(output[0], F_SETFL, O_NONBLOCK);
  add_relay(OUTPUT_ID, output[0], nullptr, 0);
  return p;
}
