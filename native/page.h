/* The virtual clock: a page that the supervisor shares with every supervised process. */
#pragma once
#include "program.h"
#include <stdint.h>
#include <time.h>

typedef int64_t Nanos;
#define US 1000L
#define MS 1000000L
#define SECOND 1000000000L
#define NEVER INT64_MAX

#define PAGE_ADDRESS 0x6f0000000000UL
#define VDSO_ADDRESS (PAGE_ADDRESS + LARGEST_PAGE)
/* What a monotonic clock shows when the program starts. */
#define UPTIME (1000 * SECOND)

typedef struct {
  /* The time since the program started. It never decreases. */
  Nanos now;
  /* From this time on, reading the clock is a system call, so that another thread can run. */
  Nanos slice_end;
  Nanos wall_offset;
  /* What reading the clock adds to it. A loop that waits for a time therefore ends. */
  Nanos read_cost;
  /* For arguments that the supervisor supplies. Only one thread runs, so one area is enough. */
  char scratch[4000];
} Page;

static inline bool is_wall_clock(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
         clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

static inline bool is_cpu_clock(int clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}
