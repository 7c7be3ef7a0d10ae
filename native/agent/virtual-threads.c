/*
 * Prints the stack of each virtual thread, which the JVM's own dump leaves out. It needs Java 21.
 *
 * An agent on the command line would change the trial. So native/stacks.c copies this code into a
 * JVM at the end of a replay. It applies no relocations: no static data here may hold an address.
 */
#include "instances.h"

/* src/processes/stacks/jvm.ts has the same two texts. */
#define STACK "ordeal-virtual-thread:"
#define END "ordeal-virtual-threads-end"
#define STRING "Ljava/lang/String;"

/* JNI_GetCreatedJavaVMs */
typedef int ListJvms(Table *found, int most, int *count);

/* The program may have replaced System.out. */
static Handle open_output(Table java) {
  Handle descriptor = FIND_CLASS(java, "java/io/FileDescriptor");
  Handle file = FIND_CLASS(java, "java/io/FileOutputStream");
  Handle printer = FIND_CLASS(java, "java/io/PrintStream");
  Handle out = FIND_STATIC(java, descriptor, "out", "Ljava/io/FileDescriptor;");
  Handle new_file = FIND_METHOD(java, file, "<init>", "(Ljava/io/FileDescriptor;)V");
  Handle new_printer = FIND_METHOD(java, printer, "<init>", "(Ljava/io/OutputStream;)V");
  Handle stream = NEW_OBJECT(java, file, new_file, GET_STATIC(java, descriptor, out));
  return NEW_OBJECT(java, printer, new_printer, stream);
}

static Handle find_method(Table java, const char *owner, const char *name, const char *type) {
  return FIND_METHOD(java, FIND_CLASS(java, owner), name, type);
}

static void print_stacks(Table tool, Table java) {
  Handle thread = FIND_CLASS(java, "java/lang/Thread");
  Handle arrays = FIND_CLASS(java, "java/util/Arrays");
  Handle stack_of = FIND_METHOD(java, thread, "getStackTrace", "()[Ljava/lang/StackTraceElement;");
  Handle text_of = FIND_STATIC_METHOD(java, arrays, "toString", "([Ljava/lang/Object;)" STRING);
  Handle concat = find_method(java, "java/lang/String", "concat", "(" STRING ")" STRING);
  Handle println = find_method(java, "java/io/PrintStream", "println", "(" STRING ")V");
  Handle output = open_output(java), start = NEW_STRING(java, STACK), *all = nullptr;
  for (int count = instances_of(tool, thread, &all); count-- > 0;) {
    if (!IS_VIRTUAL(java, all[count])) continue;
    Handle text = CALL_STATIC(java, arrays, text_of, CALL_OBJECT(java, all[count], stack_of));
    CALL_VOID(java, output, println, CALL_OBJECT(java, start, concat, text));
  }
  CALL_VOID(java, output, println, NEW_STRING(java, END));
}

/* The entry point of agent.so. */
void print_virtual_threads(ListJvms *const *list_jvms) {
  const uint32_t capabilities[4] = {CAN_TAG_OBJECTS};
  Table vm = nullptr, java = nullptr, tool = nullptr;
  int count = 0;
  if ((*list_jvms)(&vm, 1, &count) || count == 0 || ATTACH_AS_DAEMON(vm, &java)) return;
  if (GET_ENV(vm, &tool, JVMTI_1_2) || ADD_CAPABILITIES(tool, capabilities)) return;
  print_stacks(tool, java);
}
