/* Hands a stopped call to its handler, and gives the thread a result. */
#include "../snapshot/snapshot.h"

static SystemCall call_of(long number) {
  return number >= 0 && number < MOST_CALLS ? system_calls[number] : (SystemCall){};
}

/* The text is valid until the next call. */
const char *call_name(long number) {
  static char text[32];
  snprintf(text, sizeof text, "number %ld", number);
  return call_of(number).name ? call_of(number).name : text;
}

Handler *handler_of(long number) {
  return call_of(number).class == PASSED && !has_emulated_ids ? nullptr : call_of(number).handler;
}

Progress refuse(Thread *t) {
  const char *name = call_name(number_of(t));
  emit(M_REFUSED, 0, 0, name, strlen(name));
  return respond(t, call_of(number_of(t)).class == UNKNOWN ? -ENOSYS : -EPERM);
}

Progress dispatch(Thread *t) {
  SystemCall call = call_of(number_of(t));
  if (t->call.continuation) return t->call.continuation(t);
  note_call(t);
  if (is_agent_call(t)) return on_agent_call(t);
  Handler *handler = handler_of(number_of(t));
  if (handler) return handler(t);
  /* The program may have a filter of its own. */
  return call.class == PASSED ? DONE : refuse(t);
}

void print_calls() {
  static const char *const classes[] = {"", "emulated", "passed", "skipped", "absent", "refused"};
  for (int number = 0; number < MOST_CALLS; number++) {
    SystemCall call = call_of(number);
    if (call.name) printf("%d %s %s\n", number, call.name, classes[call.class]);
  }
}

/* Skips the thread's call, and gives it this result. */
Progress respond(Thread *t, long result) {
  Registers changed = t->regs;
  changed.CALL = -1;
  changed.RESULT = result;
  set_registers(t, &changed);
  return DONE;
}

/* For a call that writes `value` to `address` and returns 0. */
Progress respond_with(Thread *t, u64 address, const void *value, size_t size) {
  return respond(t, poke(t, address, value, size) ? 0 : -EFAULT);
}
