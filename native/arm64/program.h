/* For the code that runs inside a program on arm64, without a C library. */
#pragma once

#define LARGEST_PAGE 65536
#define VDSO(name) __kernel_##name

/* A system call whose third argument is 0. */
static inline long raw_call(long number, long first, long second) {
  register long x0 __asm__("x0") = first, x1 __asm__("x1") = second, x2 __asm__("x2") = 0;
  register long x8 __asm__("x8") = number;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x1), "r"(x2), "r"(x8) : "memory");
  return x0;
}
