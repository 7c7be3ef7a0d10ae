/*
 * The JVM's agent reaches the supervisor with clock_getres, on a clock that Linux does not have.
 * The seccomp profile of a container would reject a call with a number of its own.
 */
#pragma once

#define AGENT_CLOCK 0x4f52444c

/* Its second argument. */
typedef enum {
  AWAIT_NEW_SEED, /* returns when the start-up ends, before any other thread runs */
  HAS_RESEEDED,
  AWAIT_CLOCK,   /* returns when the wall clock has the trial's time */
  AWAIT_PRELOAD, /* returns 1 before the first image is written, or 0 if the start-up ends first */
} AgentRequest;
