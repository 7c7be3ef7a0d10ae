/*
 * The processor that CPUID shows: one core of a Haswell, which is x86-64-v3. Libraries choose their
 * code by it. It lacks the instructions whose results cannot be repeated, such as RDRAND.
 */
#include "machine.h"
#include <cpuid.h>

#define LAST_LEAF 0xd
#define EXTENDED 0x80000000
#define FEATURES_C                                                                                 \
  (bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_FMA | bit_CMPXCHG16B | bit_SSE4_1 | bit_SSE4_2 |        \
   bit_MOVBE | bit_POPCNT | bit_AES | bit_XSAVE | bit_OSXSAVE | bit_AVX | bit_F16C)
/* What every x86-64 processor has, up to SSE2. */
#define FEATURES_D 0x078bfbff
/* SYSCALL, NX, RDTSCP and long mode. */
#define EXTENDED_FEATURES_D 0x28100800
#define INVARIANT_TSC 0x100

typedef struct {
  unsigned a, b, c, d;
} Leaf;

static const char brand[3 * sizeof(Leaf)] = "Ordeal virtual processor @ 2.00GHz";
/* 32 KiB each for data and code, 256 KiB, and 8 MiB. */
static const Leaf caches[] = {{0x121, 0x01c0003f, 0x3f, 0},
                              {0x122, 0x01c0003f, 0x3f, 0},
                              {0x143, 0x01c0003f, 0x1ff, 0},
                              {0x163, 0x03c0003f, 0x1fff, 6}};

/* A feature that the host lacks stays off. */
static Leaf leaf_of(unsigned number, unsigned part) {
  Leaf host = {}, leaf = {};
  __get_cpuid_count(number, part, &host.a, &host.b, &host.c, &host.d);
  switch (number) {
  case 0: return (Leaf){LAST_LEAF, signature_INTEL_ebx, signature_INTEL_ecx, signature_INTEL_edx};
  case 1: return (Leaf){0x306c3, 0x10800, host.c & FEATURES_C, FEATURES_D};
  /* It refers to leaf 4. */
  case 2: return (Leaf){0xff01, 0, 0, 0};
  case 4: return part < COUNT(caches) ? caches[part] : leaf;
  case 7: return (Leaf){0, part ? 0 : host.b & (bit_BMI | bit_AVX2 | bit_BMI2), 0, 0};
  /* One thread in one core. */
  case 0xb: return part < 2 ? (Leaf){0, 1, (part + 1) << 8 | part, 0} : (Leaf){0, 0, part, 0};
  /* XSAVE stores the host's registers, so their size must be true. */
  case LAST_LEAF: return host;
  case EXTENDED: return (Leaf){EXTENDED + 8, 0, 0, 0};
  case EXTENDED + 1:
    return (Leaf){0, 0, host.c & (bit_LAHF_LM | bit_LZCNT), host.d & EXTENDED_FEATURES_D};
  case EXTENDED + 2 ... EXTENDED + 4:
    memcpy(&leaf, brand + (number - EXTENDED - 2) * sizeof leaf, sizeof leaf);
    return leaf;
  /* The second cache again. */
  case EXTENDED + 6: return (Leaf){0, 0, 0x01006040, 0};
  case EXTENDED + 7: return (Leaf){0, 0, 0, INVARIANT_TSC};
  /* Addresses have 48 virtual and 46 physical bits. */
  case EXTENDED + 8: return (Leaf){0x302e, 0, 0, 0};
  default: return leaf;
  }
}

void emulate_cpuid(Registers *r) {
  Leaf leaf = leaf_of(r->rax, r->rcx);
  r->rax = leaf.a;
  r->rbx = leaf.b;
  r->rcx = leaf.c;
  r->rdx = leaf.d;
}
