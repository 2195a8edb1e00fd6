// A store of one process for the first and the last moments of a node. Its journal is always synced.
// Usage: aging-store PORT DIRECTORY MODE
//
// The modes "marker" and "unsynced-id" have bugs in their first start, and "hangs" in its shutdown.
// "drains" ends 30 s after SIGTERM, and "waits-for-clients" when its last client has left.
#include "line-server.h"
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_RECORDS = 1 << 16 };

static struct record {
  long key, value;
} records[MAX_RECORDS];
static int count, journal;
static const char *mode;

static int is_mode(const char *name) { return strcmp(mode, name) == 0; }

static void fail(const char *message) {
  fprintf(stderr, "error: %s\n", message);
  exit(1);
}

static void create_files(void) {
  char id[4];
  if (access("journal", F_OK) == 0) {
    if (read(open("id", O_RDONLY), id, sizeof id) != sizeof id || memcmp(id, "node", 4) != 0)
      fail("the ID is damaged");
    return;
  }
  int file = open("id", O_WRONLY | O_CREAT | (is_mode("marker") ? O_EXCL : 0), 0600);
  if (file < 0) fail("the directory belongs to another node");
  if (write(file, "node", 4) < 0 || (!is_mode("unsynced-id") && fsync(file) < 0)) exit(2);
}

static void serve(int client, const char *line) {
  struct record record;
  int at = count - 1;
  if (sscanf(line, "PUT %ld %ld", &record.key, &record.value) == 2) {
    if (count == MAX_RECORDS || write(journal, &record, sizeof record) < 0 || fsync(journal) < 0)
      exit(2);
    records[count++] = record;
    dprintf(client, "OK\n");
    return;
  }
  if (sscanf(line, "GET %ld", &record.key) != 1) at = -1;
  while (at >= 0 && records[at].key != record.key) at--;
  if (at < 0) dprintf(client, "null\n");
  else dprintf(client, "%ld\n", records[at].value);
}

static void stop(int number) {
  is_stopping = number;
  while (is_mode("hangs")) pause();
  if (is_mode("drains")) sleep(30);
  if (!is_mode("waits-for-clients")) _exit(0);
}

int main(int argc, char **argv) {
  if (argc != 4 || chdir(argv[2]) < 0) return 2;
  mode = argv[3];
  signal(SIGTERM, stop);
  signal(SIGPIPE, SIG_IGN);
  create_files();
  journal = open("journal", O_RDWR | O_CREAT | O_APPEND, 0600);
  if (fsync(journal) < 0) return 2;
  // A power loss can leave zeros in place of the last record.
  while (read(journal, &records[count], sizeof *records) == sizeof *records &&
         records[count].value != 0)
    count++;
  if (ftruncate(journal, count * sizeof *records) < 0) return 2;
  return run_server("0.0.0.0", argv[1], serve);
}
