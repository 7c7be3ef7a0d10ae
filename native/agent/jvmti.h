/*
 * The parts of JNI and JVMTI that the agent uses. Their specifications fix the index of each
 * function, so the agent needs no JDK to compile.
 */
#pragma once
#include <stdint.h>

typedef void (*Function)(void);
/* JavaVM, JNIEnv and jvmtiEnv each begin with a table of functions. */
typedef const Function *const *Table;
/* A reference, or the id of a field or a method. */
typedef void *Handle;

#define CALL(table, index, Result, Parameters, ...)                                                \
  ((Result(*) Parameters)(*(table))[index])(table, __VA_ARGS__)
#define MEMBER(java, index, ...)                                                                   \
  CALL(java, index, Handle, (Table, Handle, const char *, const char *), __VA_ARGS__)

#define GET_ENV(vm, ...) CALL(vm, 6, int, (Table, Table *, int), __VA_ARGS__)
#define ATTACH_AS_DAEMON(vm, java) CALL(vm, 7, int, (Table, Table *, void *), java, nullptr)

#define FIND_CLASS(java, name) CALL(java, 6, Handle, (Table, const char *), name)
#define CLEAR_EXCEPTION(java) ((void (*)(Table))(*(java))[17])(java)
#define KEEP(java, object) CALL(java, 21, Handle, (Table, Handle), object)
#define FORGET(java, object) CALL(java, 23, void, (Table, Handle), object)
#define NEW_OBJECT(java, ...) CALL(java, 28, Handle, (Table, Handle, Handle, ...), __VA_ARGS__)
#define IS_INSTANCE(java, ...) CALL(java, 32, uint8_t, (Table, Handle, Handle), __VA_ARGS__)
#define FIND_METHOD(java, ...) MEMBER(java, 33, __VA_ARGS__)
#define CALL_OBJECT(java, ...) CALL(java, 34, Handle, (Table, Handle, Handle, ...), __VA_ARGS__)
#define CALL_VOID(java, ...) CALL(java, 61, void, (Table, Handle, Handle, ...), __VA_ARGS__)
#define FIND_FIELD(java, ...) MEMBER(java, 94, __VA_ARGS__)
#define GET_OBJECT(java, ...) CALL(java, 95, Handle, (Table, Handle, Handle), __VA_ARGS__)
#define SET_LONG(java, ...) CALL(java, 110, void, (Table, Handle, Handle, int64_t), __VA_ARGS__)
#define FIND_STATIC_METHOD(java, ...) MEMBER(java, 113, __VA_ARGS__)
#define CALL_STATIC(java, ...) CALL(java, 114, Handle, (Table, Handle, Handle, ...), __VA_ARGS__)
#define FIND_STATIC(java, ...) MEMBER(java, 144, __VA_ARGS__)
#define GET_STATIC(java, ...) CALL(java, 145, Handle, (Table, Handle, Handle), __VA_ARGS__)
#define NEW_STRING(java, text) CALL(java, 167, Handle, (Table, const char *), text)
/* From Java 21 on. */
#define IS_VIRTUAL(java, thread) CALL(java, 234, uint8_t, (Table, Handle), thread)

#define JVMTI_1_2 0x30010200
#define CAN_TAG_OBJECTS 1
/* In the second word of the capabilities. */
#define CAN_GET_CONSTANT_POOL 8
#define EVENT_VM_INIT 50
#define EVENT_CLASS_PREPARE 56
#define TAGGED_OR_NOT 3
#define CONTINUE_ITERATION 1
#define NORMAL_PRIORITY 5

typedef void ThreadBody(Table tool, Table java, void *argument);
typedef int Visitor(int64_t class_tag, int64_t size, int64_t *tag, void *argument);

#define SET_EVENT(tool, is_on, event)                                                              \
  CALL(tool, 1, int, (Table, int, int, Handle, ...), is_on, event, nullptr)
#define RUN_THREAD(tool, ...)                                                                      \
  CALL(tool, 11, int, (Table, Handle, ThreadBody *, void *, int), __VA_ARGS__)
#define DEALLOCATE(tool, memory) CALL(tool, 46, int, (Table, void *), memory)
#define CLASS_NAME(tool, ...) CALL(tool, 47, int, (Table, Handle, char **, char **), __VA_ARGS__)
#define GET_TAG(tool, ...) CALL(tool, 105, int, (Table, Handle, int64_t *), __VA_ARGS__)
#define SET_TAG(tool, ...) CALL(tool, 106, int, (Table, Handle, int64_t), __VA_ARGS__)
#define VISIT_INSTANCES(tool, ...)                                                                 \
  CALL(tool, 111, int, (Table, Handle, int, Visitor *, void *), __VA_ARGS__)
#define TAGGED_OBJECTS(tool, ...)                                                                  \
  CALL(tool, 113, int, (Table, int, const int64_t *, int *, Handle **, int64_t **), __VA_ARGS__)
#define SET_CALLBACKS(tool, ...) CALL(tool, 121, int, (Table, const Function *, int), __VA_ARGS__)
#define DISPOSE(tool) ((int (*)(Table))(*(tool))[126])(tool)
#define ADD_CAPABILITIES(tool, bits) CALL(tool, 141, int, (Table, const uint32_t *), bits)
#define CONSTANT_POOL(tool, ...)                                                                   \
  CALL(tool, 145, int, (Table, Handle, int *, int *, uint8_t **), __VA_ARGS__)
