/* For the code that runs inside a program on x86-64, without a C library. */
#pragma once

#define LARGEST_PAGE 4096
#define VDSO(name) __vdso_##name

/* A system call whose third argument is 0. */
static inline long raw_call(long number, long first, long second) {
  __asm__ volatile("syscall"
                   : "+a"(number)
                   : "D"(first), "S"(second), "d"(0L)
                   : "rcx", "r11", "memory");
  return number;
}
