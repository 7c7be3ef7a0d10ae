/* Finds the objects of a class, and of its subclasses, on the heap. It needs CAN_TAG_OBJECTS. */
#pragma once
#include "jvmti.h"

static inline int add_tag(int64_t class_tag, int64_t size, int64_t *tag, void *argument) {
  (void)class_tag, (void)size;
  *tag = (int64_t)argument;
  return CONTINUE_ITERATION;
}

/* Returns how many there are. */
static inline int instances_of(Table tool, Handle class, Handle **all) {
  static int64_t tag;
  int count = 0;
  VISIT_INSTANCES(tool, class, TAGGED_OR_NOT, add_tag, (void *)++tag);
  TAGGED_OBJECTS(tool, 1, &tag, &count, all, nullptr);
  return count;
}
