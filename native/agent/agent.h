/* The call with which the JVM's agent reaches the supervisor. Linux has no call of this number. */
#pragma once

#define AGENT_CALL 1000

/* Its only argument. */
typedef enum {
  AWAIT_NEW_SEED, /* returns when the start-up ends, before any other thread runs */
  HAS_RESEEDED,
  AWAIT_CLOCK, /* returns when the wall clock has the trial's time */
} AgentRequest;
