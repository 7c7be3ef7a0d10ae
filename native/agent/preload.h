#pragma once
#include "jvmti.h"

/* The constructor of each Kafka client is the first to link it. */
#define CLIENT_CLASS "/kafka/clients/NetworkClient"

static inline bool has_prefix(const char *text, const char *prefix) {
  while (*prefix && *text == *prefix) text++, prefix++;
  return !*prefix;
}

/* Loads the Kafka client's classes with the context class loader of that thread. */
void preload(Table vm, Table java, Handle thread);
