// A correct store of integers on one node, which serves badly for a while.
// Usage: recovering-store HOST PORT DIRECTORY SYMPTOM SECONDS TRIGGER
//
// The symptom lasts SECONDS. If TRIGGER is 0, it begins with each restart. Otherwise it begins once,
// after that many writes, or reads for the symptom hangs-after-reads. The symptom backs-off is an
// exception: it refuses writes after each failed sync. So are these, with which the store is not correct:
// ignores-writes answers no write after a failed sync, leaks-lock waits for its own lock at the next
// one, and exits-later reports the failure to its client and exits at the next write. With
// aborts, it gives up at once, and its handler of that signal saves a report.
#include "line-server.h"
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { MAX_RECORDS = 1 << 16 };

static struct record {
  long key, value;
} records[MAX_RECORDS];
static int count, old_count, read_count, journal, trigger;
static const char *symptom;
static long duration_ms, until_ms;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static long read_clock_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int shows(const char *name) {
  return strcmp(symptom, name) == 0 && read_clock_ms() < until_ms;
}

static void report_abort(int number) {
  fsync(open("report", O_WRONLY | O_CREAT, 0600));
  fputs("the report is saved\n", stderr);
  signal(number, SIG_DFL);
  raise(number);
}

static void put(int client, struct record record) {
  if (shows("refuses-writes") || shows("backs-off")) {
    fprintf(stderr, "the ring of slots is exhausted at key %ld\n", record.key);
    dprintf(client, "ERR no slot\n");
    return;
  }
  if (shows("ignores-writes")) return;
  if (shows("exits-later")) {
    fputs("the journal is shorter than its index\n", stderr);
    exit(1);
  }
  pthread_mutex_lock(&lock);
  if (count == MAX_RECORDS || write(journal, &record, sizeof record) < 0) exit(1);
  records[count++] = record;
  int has_failed = fsync(journal) < 0;
  if (has_failed) until_ms = read_clock_ms() + duration_ms;
  if (!has_failed || !shows("leaks-lock")) pthread_mutex_unlock(&lock);
  if (has_failed) {
    if (trigger == 0) exit(1);
    if (shows("aborts")) {
      perror("fsync");
      signal(SIGABRT, report_abort);
      abort();
    }
    if (shows("exits-later")) dprintf(client, "ERR not saved\n");
    return;
  }
  if (count == trigger) until_ms = read_clock_ms() + duration_ms;
  dprintf(client, "OK\n");
}

static void get(int client, long key) {
  int at = count - 1;
  if (strcmp(symptom, "hangs-after-reads") == 0 && ++read_count == trigger)
    until_ms = read_clock_ms() + duration_ms;
  while (at >= 0 && records[at].key != key) at--;
  if (at < 0) dprintf(client, "null\n");
  else if (at < old_count && key == 0 && shows("hides-a-key")) dprintf(client, "ERR loading\n");
  else dprintf(client, "%ld\n", records[at].value);
}

static void serve(int client, const char *line) {
  struct record record;
  if (shows("hangs") || shows("hangs-after-reads")) return;
  fprintf(stderr, "request of %zu bytes\n", strlen(line));
  if (sscanf(line, "PUT %ld %ld", &record.key, &record.value) == 2) put(client, record);
  else if (sscanf(line, "GET %ld", &record.key) == 1) get(client, record.key);
  else dprintf(client, "null\n");
}

/// The time of the symptom counts from the last write, so that failed starts do not prolong it.
static void exit_while_locked(void) {
  struct stat status;
  if (fstat(journal, &status) < 0 || read_clock_ms() > status.st_mtime * 1000 + duration_ms) return;
  fputs("the lease of the last process has not expired\n", stderr);
  exit(1);
}

static void recover(void) {
  journal = open("journal", O_RDWR | O_CREAT | O_APPEND, 0600);
  while (read(journal, &records[count], sizeof *records) == sizeof *records) count++;
  old_count = count;
  if (count == 0 || trigger > 0) return;
  until_ms = read_clock_ms() + duration_ms;
  if (shows("starts-slowly")) sleep(duration_ms / 1000);
  if (shows("exits")) exit_while_locked();
}

int main(int argc, char **argv) {
  if (argc != 7 || chdir(argv[3]) < 0) return 2;
  symptom = argv[4];
  duration_ms = atol(argv[5]) * 1000;
  trigger = atoi(argv[6]);
  recover();
  return run_server(argv[1], argv[2], serve);
}
