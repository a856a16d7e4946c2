// The file of records that every contestant produces, for C and C++. A record is its key, its
// value, and a name and a value for each header, followed by a null. Each of these fields has a
// length of four bytes in the machine's byte order, which is -1 for null.
#pragma once

#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

struct Field {
  const char* bytes;
  size_t size;
};

struct Corpus {
  const char** records;
  size_t count;
};

static inline struct Field next_field(const char** at) {
  int32_t length = 0;
  memcpy(&length, *at, sizeof length);
  *at += sizeof length;
  const struct Field field = {length < 0 ? NULL : *at, length < 0 ? 0 : (size_t)length};
  *at += field.size;
  return field;
}

// Its memory is never freed.
static inline struct Corpus open_corpus(const char* path) {
  const int file = open(path, O_RDONLY);
  const off_t file_size = file < 0 ? -1 : lseek(file, 0, SEEK_END);
  if (file_size < 0) {
    perror(path);
    exit(2);
  }
  const size_t size = (size_t)file_size;
  const char* at = (const char*)mmap(NULL, size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, file, 0);
  struct Corpus corpus = {(const char**)malloc(size), 0};
  if (at == MAP_FAILED || corpus.records == NULL) abort();
  const char* const end = at + size;
  do {
    corpus.records[corpus.count++] = at;
    next_field(&at);
    next_field(&at);
    while (next_field(&at).bytes != NULL) next_field(&at);
  } while (at < end);
  return corpus;
}
