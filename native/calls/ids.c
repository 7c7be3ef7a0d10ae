/*
 * Emulated user and group ids, for a machine from an image. Its processes really have the id 0, in
 * a user namespace unless Ordeal runs as root. So the image's users need no ids of the host, and
 * root and an ordinary user get the same run. The kernel checks no permission against these ids.
 */
#include "../files/files.h"

enum { REAL, EFFECTIVE, SAVED };

bool has_emulated_ids;
Ids first_ids;

/* `numbers` has the user, the group, and then the supplementary groups. */
void emulate_ids(const char *numbers, size_t length) {
  unsigned all[2 + MOST_GROUPS] = {};
  memcpy(all, numbers, LEAST(length, sizeof all));
  has_emulated_ids = true;
  first_ids = (Ids){.users = {all[0], all[0], all[0]}, .groups = {all[1], all[1], all[1]}};
  first_ids.other_count = LEAST(length, sizeof all) / sizeof *all - 2;
  memcpy(first_ids.others, all + 2, sizeof first_ids.others);
}

Owner owner_of_thread(const Thread *t) {
  return (Owner){t->ids.users[EFFECTIVE], t->ids.groups[EFFECTIVE]};
}

bool is_in_group(const Thread *t, unsigned group) {
  for (size_t i = 0; i < t->ids.other_count; i++)
    if (t->ids.others[i] == group) return true;
  return group == t->ids.groups[EFFECTIVE];
}

/* As execve does. `program` is a descriptor of the new program. */
void take_ids_of_program(Thread *t, int program) {
  struct stat file;
  if (!has_emulated_ids || stat_with_owner(program, &file)) return;
  if (file.st_mode & S_ISUID) t->ids.users[EFFECTIVE] = file.st_uid;
  if (file.st_mode & S_ISGID) t->ids.groups[EFFECTIVE] = file.st_gid;
  t->ids.users[SAVED] = t->ids.users[EFFECTIVE];
  t->ids.groups[SAVED] = t->ids.groups[EFFECTIVE];
}

/* The ids that the call is about. Like a call that the kernel runs, it takes no time. */
static unsigned *ids_of_call(Thread *t) {
  t->call.is_free = true;
  return strstr(call_name(number_of(t)), "gid") ? t->ids.groups : t->ids.users;
}

static bool is_root(const Thread *t) { return t->ids.users[EFFECTIVE] == 0; }

/* Also handles setfsuid and setfsgid, which return the current id and change nothing. */
Progress on_get_id(Thread *t) {
  bool is_real = number_of(t) == SYS_getuid || number_of(t) == SYS_getgid;
  return respond(t, ids_of_call(t)[is_real ? REAL : EFFECTIVE]);
}

Progress on_get_ids(Thread *t) {
  const unsigned *ids = ids_of_call(t);
  for (int i = REAL; i <= SAVED; i++)
    if (!poke(t, arg(t, i), &ids[i], sizeof *ids)) return respond(t, -EFAULT);
  return respond(t, 0);
}

/* Without root's power, a thread can only choose among the ids that it has. */
static Progress set_ids(Thread *t, unsigned real, unsigned effective, unsigned saved) {
  unsigned *ids = ids_of_call(t), wanted[] = {real, effective, saved};
  for (int i = REAL; i <= SAVED; i++) {
    if (wanted[i] == UNCHANGED_ID) wanted[i] = ids[i];
    bool has_it = wanted[i] == ids[REAL] || wanted[i] == ids[EFFECTIVE] || wanted[i] == ids[SAVED];
    if (!has_it && !is_root(t)) return respond(t, -EPERM);
  }
  memcpy(ids, wanted, sizeof wanted);
  return respond(t, 0);
}

Progress on_set_id(Thread *t) {
  unsigned id = arg(t, 0), other = is_root(t) ? id : UNCHANGED_ID;
  return id == UNCHANGED_ID ? respond(t, -EINVAL) : set_ids(t, other, id, other);
}

Progress on_set_two_ids(Thread *t) {
  const unsigned *ids = ids_of_call(t);
  unsigned real = arg(t, 0), effective = arg(t, 1);
  if (effective == UNCHANGED_ID) effective = ids[EFFECTIVE];
  bool saves = real != UNCHANGED_ID || (effective != ids[EFFECTIVE] && effective != ids[REAL]);
  return set_ids(t, real, effective, saves ? effective : UNCHANGED_ID);
}

Progress on_set_three_ids(Thread *t) { return set_ids(t, arg(t, 0), arg(t, 1), arg(t, 2)); }

Progress on_getgroups(Thread *t) {
  size_t room = (unsigned)arg(t, 0), count = t->ids.other_count;
  t->call.is_free = true;
  if (room > 0 && room < count) return respond(t, -EINVAL);
  bool is_done = room == 0 || poke(t, arg(t, 1), t->ids.others, count * sizeof(gid_t));
  return respond(t, is_done ? (long)count : -EFAULT);
}

Progress on_setgroups(Thread *t) {
  size_t count = (unsigned)arg(t, 0);
  t->call.is_free = true;
  if (!is_root(t)) return respond(t, -EPERM);
  if (count > MOST_GROUPS) return respond(t, -EINVAL);
  if (!peek(t, arg(t, 1), t->ids.others, count * sizeof(gid_t))) return respond(t, -EFAULT);
  t->ids.other_count = count;
  return respond(t, 0);
}

/* The peer of a Unix socket has the ids that its process has now. */
Progress on_peer_credentials(Thread *t) {
  struct ucred peer;
  if (perform(t, nullptr) != 0 || !peek(t, arg(t, 3), &peer, sizeof peer)) return DONE;
  const Thread *other = thread_of_process(peer.pid);
  Owner owner = owner_of_thread(other ? other : t);
  poke(t, arg(t, 3), &(struct ucred){peer.pid, owner.user, owner.group}, sizeof peer);
  return DONE;
}
