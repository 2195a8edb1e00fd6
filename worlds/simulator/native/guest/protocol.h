// The messages between the guest and the host. ../../linux/protocol.ts and ../protocol.ts describe
// them.
#pragma once

enum { REQUEST_FD = 3, REPLY_FD = 4 };
enum { MAX_DATA_BYTES = 1 << 16, MAX_FDS = 1 << 14, MAX_CALLS = 512, LOCK_FUNCTIONS = 3 };

// Results that the program never sees.
enum { BLOCKED = -4094, UNANSWERED = -4093, INTERRUPTED = -512, ALWAYS_REPEATED = -513 };

typedef enum {
  OP_START,
  OP_WAIT,
  OP_EXIT,
  OP_REFUSE,
  OP_CALL,
  OP_ANSWER,
  OP_CONSUMED,
  OP_WRITTEN,
  OP_PRINTED,
  OP_FAULT,
  OP_OWN,
  OP_DEFERRED_CALL,
} Op;

typedef enum {
  OWN_INTERRUPT,
  OWN_STALL,
  OWN_HOLD,
  OWN_POINT,
  OWN_HELD_SIGNALS,
  OWN_THREAD_EXIT,
  OWN_IGNORES_CHILDREN,
  OWN_SPIN,
  OWN_CRASH,
  OWN_BAD_POINTER,
  OWN_CLOSE,
} OwnRequest;

typedef struct {
  Op op;
  int length;
  long number;
  long thread;
  long address;
  long args[6];
} Request;

typedef struct __attribute__((packed)) {
  enum {
    COMMAND_FINISH,
    COMMAND_STORE,
    COMMAND_LOAD,
    COMMAND_EXECUTE,
    COMMAND_DESCRIBE,
    COMMAND_RESUME,
    COMMAND_SET_CLOCK,
    COMMAND_RAISE,
    COMMAND_DROP_SIGNAL,
    COMMAND_END_VFORK,
    COMMAND_PRELOAD,
  } kind;
  int length;
  long first;
  long second;
  char data[];
} Command;

enum {
  STREAM_DRAINED = 1,
  STREAM_BLOCKING = 8,
  STREAM_FILE = 16,
  STREAM_SOCKET = 32,
  STREAM_WRITABLE_BYTE = 256
};

enum {
  ROUTE_IN_PROCESS = 1,
  ROUTE_DEFERRED = 2,
  ROUTE_READS = 4,
  ROUTE_STALLS = 8,
  ROUTE_HAS_PATH = 16,
  ROUTE_IS_POINT = 32
};

// How the guest treats one system call. Arguments are counted from 1, and 0 is none.
typedef struct {
  uint8_t flags;
  // The memory that is sent along: the arguments with its address and its number of items.
  uint8_t address_argument;
  uint8_t count_argument;
  uint8_t item_bytes;
} Route;

// What the host stores before the first turn.
typedef struct {
  long entry;
  long stack_pointer;
  long pid;
  // A thread yields after one in this many steps. With 0, threads run in a fixed order.
  long steps_per_yield;
  long has_sanitizer;
  uint64_t seed;
  SignalSet mask;
  SignalSet ignored;
  Route routes[MAX_CALLS];
} Setup;

// `stallPoints` in ../../linux/protocol.ts, and `everyPoint` in ../protocol.ts.
enum { POINT_LOCK = 1, POINT_CHANNEL, POINT_EVERY };

typedef int LockFunction(void *lock);
