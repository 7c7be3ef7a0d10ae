/*
 * A JVM loads this agent if its start-up is memoised. It uses no C library, so it suits every JVM.
 *
 * - A Kafka client sets its deadlines by the wall clock, which jumps when the start-up ends. So the
 *   thread that creates the first client waits for that end.
 * - Each process that is restored from one image would draw the same random values. So the
 *   generators of the JDK get new seeds, even one whose seed the program has chosen.
 * - Each such process would load the Kafka client's classes again. So preload.c loads them before.
 */
#include "agent.h"
#include "../program.h"
#include "instances.h"
#include "preload.h"
#include <asm/unistd.h>

#define ATOMIC "java/util/concurrent/atomic/AtomicLong"

static Table own_vm;

static int64_t new_seed(void) {
  int64_t seed = 0;
  raw_call(__NR_getrandom, (long)&seed, sizeof seed);
  /* Random.seedUniquifier is multiplied on each use, so it must not be zero. */
  return seed | 1;
}

/* This and the next return nullptr for what the JDK lacks. */
static Handle find_class(Table java, const char *name) {
  Handle found = FIND_CLASS(java, name);
  CLEAR_EXCEPTION(java);
  return found;
}

static Handle find_field(Table java, const char *owner, const char *name, const char *type) {
  Handle class = find_class(java, owner);
  Handle found = class ? FIND_FIELD(java, class, name, type) : nullptr;
  CLEAR_EXCEPTION(java);
  return found;
}

static void reseed_field(Table java, Handle object, const char *owner, const char *name) {
  Handle field = find_field(java, owner, name, "J");
  if (field && object) SET_LONG(java, object, field, new_seed());
}

/* That static AtomicLong supplies the seeds of new generators. */
static void reseed_source(Table java, const char *owner, const char *name) {
  Handle class = find_class(java, owner);
  Handle field = class ? FIND_STATIC(java, class, name, "L" ATOMIC ";") : nullptr;
  CLEAR_EXCEPTION(java);
  if (field) reseed_field(java, GET_STATIC(java, class, field), ATOMIC, "value");
}

/* NativePRNG reads the supervisor's bytes, and its setSeed would write to the host's device. */
static bool is_native(Table java, Handle generator) {
  const char *secure = "java/security/SecureRandom";
  Handle field = find_field(java, secure, "secureRandomSpi", "Ljava/security/SecureRandomSpi;");
  Handle native = find_class(java, "sun/security/provider/NativePRNG");
  return field && native && IS_INSTANCE(java, generator, find_class(java, secure)) &&
         IS_INSTANCE(java, GET_OBJECT(java, generator, field), native);
}

static void reseed(Table tool, Table java) {
  const char *local = "java/util/concurrent/ThreadLocalRandom";
  const char *splittable = "java/util/SplittableRandom", *thread = "java/lang/Thread";
  Handle *all = nullptr, random = find_class(java, "java/util/Random");
  int count = 0;
  reseed_source(java, "java/util/Random", "seedUniquifier");
  reseed_source(java, local, "seeder");
  reseed_source(java, splittable, "defaultGen");
  /* JVMTI's own list of threads leaves out the virtual ones. */
  for (count = instances_of(tool, find_class(java, thread), &all); count-- > 0;)
    reseed_field(java, all[count], thread, "threadLocalRandomSeed");
  for (count = instances_of(tool, find_class(java, splittable), &all); count-- > 0;)
    reseed_field(java, all[count], splittable, "seed");
  for (count = instances_of(tool, random, &all); count-- > 0;) {
    if (IS_INSTANCE(java, all[count], find_class(java, local)) || is_native(java, all[count]))
      continue;
    CALL_VOID(java, all[count], FIND_METHOD(java, random, "setSeed", "(J)V"), new_seed());
    CLEAR_EXCEPTION(java);
  }
}

static void await_new_seed(Table tool, Table java, void *argument) {
  (void)argument;
  raw_call(__NR_clock_getres, AGENT_CLOCK, AWAIT_NEW_SEED);
  SET_EVENT(tool, false, EVENT_CLASS_PREPARE);
  reseed(tool, java);
  raw_call(__NR_clock_getres, AGENT_CLOCK, HAS_RESEEDED);
}

static void await_preload(Table tool, Table java, void *main_thread) {
  (void)tool;
  if (raw_call(__NR_clock_getres, AGENT_CLOCK, AWAIT_PRELOAD) == 1)
    preload(own_vm, java, main_thread);
}

/* Shading changes only the start of the name. */
static bool is_client(const char *name) {
  for (; *name; name++)
    if (has_prefix(name, CLIENT_CLASS ";")) return true;
  return false;
}

static void on_class_prepare(Table tool, Table java, Handle thread, Handle class) {
  (void)java, (void)thread;
  char *name = nullptr;
  if (CLASS_NAME(tool, class, &name, nullptr)) return;
  if (is_client(name)) raw_call(__NR_clock_getres, AGENT_CLOCK, AWAIT_CLOCK);
  DEALLOCATE(tool, name);
}

static Handle new_thread(Table java, const char *name) {
  Handle class = find_class(java, "java/lang/Thread");
  Handle constructor = FIND_METHOD(java, class, "<init>", "(Ljava/lang/String;)V");
  return NEW_OBJECT(java, class, constructor, NEW_STRING(java, name));
}

static void on_vm_init(Table tool, Table java, Handle first) {
  SET_EVENT(tool, true, EVENT_CLASS_PREPARE);
  RUN_THREAD(tool, new_thread(java, "ordeal-reseed"), await_new_seed, nullptr, NORMAL_PRIORITY);
  RUN_THREAD(tool, new_thread(java, "ordeal-preload"), await_preload, KEEP(java, first),
             NORMAL_PRIORITY);
}

[[gnu::visibility("default")]] int Agent_OnLoad(Table vm, char *options, void *reserved) {
  static const uint32_t capabilities[4] = {CAN_TAG_OBJECTS};
  static const Function callbacks[] = {(Function)on_vm_init, [EVENT_CLASS_PREPARE - EVENT_VM_INIT] =
                                                                 (Function)on_class_prepare};
  (void)options, (void)reserved;
  own_vm = vm;
  Table tool = nullptr;
  /* If the JVM has no JVMTI, the supervisor sees no agent, and writes no image. */
  if (GET_ENV(vm, &tool, JVMTI_1_2) || ADD_CAPABILITIES(tool, capabilities)) return 0;
  SET_CALLBACKS(tool, callbacks, sizeof callbacks);
  SET_EVENT(tool, true, EVENT_VM_INIT);
  return 0;
}
