/*
 * Loads and links the classes of Kafka's consumer and producer, and all of Kafka's classes that
 * those name, directly or not. That list depends on the program's jars alone. No initializer runs.
 */
#include "preload.h"

#define PACKAGE "org/apache/kafka/"
#define CLIENT "org/apache" CLIENT_CLASS
#define LOADER "Ljava/lang/ClassLoader;"
#define MOST_CLASSES 4096
#define LONGEST_NAME 255

/* The tag of a text in the constant pool of a class. */
#define UTF8 1

typedef struct {
  Table tool, java;
  Handle loader, class_class, for_name, get_fields;
  int count;
  Handle classes[MOST_CLASSES];
} Walk;

static bool is_wanted(const char *name) {
  /* The client uses these only if a broker asks for its metrics. */
  return has_prefix(name, PACKAGE) && !has_prefix(name, PACKAGE "shaded/");
}

/* Adds the class to the walk, if the text is the name of a wanted one that is new. */
static void load(Walk *walk, const char *text, int length) {
  char name[LONGEST_NAME + 1];
  if (length < (int)sizeof PACKAGE || length > LONGEST_NAME || !is_wanted(text)) return;
  if (walk->count == MOST_CLASSES) return;
  for (int at = 0; at < length; at++) name[at] = text[at] == '/' ? '.' : text[at];
  name[length] = 0;
  Table java = walk->java;
  Handle string = NEW_STRING(java, name);
  Handle class = CALL_STATIC(java, walk->class_class, walk->for_name, string, false, walk->loader);
  CLEAR_EXCEPTION(java);
  FORGET(java, string);
  int64_t is_known = 0;
  if (!class || GET_TAG(walk->tool, class, &is_known) || is_known) return FORGET(java, class);
  SET_TAG(walk->tool, class, 1);
  walk->classes[walk->count++] = class;
  /* Linking that one would end the start-up. */
  if (length == sizeof CLIENT - 1 && has_prefix(text, CLIENT)) return;
  /* Asking for its fields links a class. That fails if it needs a library that is missing. */
  FORGET(java, CALL_OBJECT(java, class, walk->get_fields));
  CLEAR_EXCEPTION(java);
}

/* With its tag. 0 for a tag that a later Java has added. */
static int size_of_constant(const uint8_t *constant) {
  static const uint8_t sizes[] = {0, 0, 0, 5, 5, 9, 9, 3, 3, 5, 5, 5, 5, 0, 0, 4, 3, 5, 5, 3, 3};
  if (*constant == UTF8) return 3 + (constant[1] << 8 | constant[2]);
  return *constant < sizeof sizes ? sizes[*constant] : 0;
}

static void load_named_by(Walk *walk, Handle class) {
  int count = 0, length = 0;
  uint8_t *pool = nullptr;
  if (CONSTANT_POOL(walk->tool, class, &count, &length, &pool)) return;
  for (int at = 0, size = 1; at < length && size > 0; at += size) {
    size = size_of_constant(pool + at);
    if (pool[at] == UTF8) load(walk, (const char *)pool + at + 3, size - 3);
  }
  DEALLOCATE(walk->tool, pool);
}

void preload(Table vm, Table java, Handle thread) {
  static const char consumer[] = PACKAGE "clients/consumer/KafkaConsumer";
  static const char producer[] = PACKAGE "clients/producer/KafkaProducer";
  const uint32_t capabilities[4] = {CAN_TAG_OBJECTS, CAN_GET_CONSTANT_POOL};
  /* An initializer would call memset, and the agent has no C library. */
  Walk walk;
  /* Its own environment has its own tags. */
  if (GET_ENV(vm, &walk.tool, JVMTI_1_2) || ADD_CAPABILITIES(walk.tool, capabilities)) return;
  Handle loader_of =
      FIND_METHOD(java, FIND_CLASS(java, "java/lang/Thread"), "getContextClassLoader", "()" LOADER);
  walk.java = java;
  walk.count = 0;
  walk.loader = CALL_OBJECT(java, thread, loader_of);
  CLEAR_EXCEPTION(java);
  walk.class_class = FIND_CLASS(java, "java/lang/Class");
  walk.for_name = FIND_STATIC_METHOD(java, walk.class_class, "forName",
                                     "(Ljava/lang/String;Z" LOADER ")Ljava/lang/Class;");
  walk.get_fields =
      FIND_METHOD(java, walk.class_class, "getFields", "()[Ljava/lang/reflect/Field;");
  load(&walk, consumer, sizeof consumer - 1);
  load(&walk, producer, sizeof producer - 1);
  for (int at = 0; at < walk.count; at++) load_named_by(&walk, walk.classes[at]);
  DISPOSE(walk.tool);
}
