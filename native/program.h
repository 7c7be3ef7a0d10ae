/* What the vDSO and the JVM's agent need of the architecture. */
#pragma once
#if defined(__aarch64__)
#include "arm64/program.h"
#else
#include "x86-64/program.h"
#endif
