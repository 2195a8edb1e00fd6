// A store of registers with a log and snapshots, which answers one line on each connection.
// Usage: snapshot-store PORT DIRECTORY MODE
// In the mode "careless" it ignores the error of a snapshot's sync. It exits after any other error.
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_RECORDS = 16384, WRITES_PER_SNAPSHOT = 250 };

typedef struct {
  long key, value, is_complete, padding;
} Record;

static Record records[MAX_RECORDS];
static int record_count, is_careless;

static void require(int has_succeeded, const char *call) {
  if (has_succeeded) return;
  perror(call);
  exit(1);
}

/** Returns the record of a key, or the first unused one. */
static Record *find(long key) {
  int at = 0;
  while (at < record_count && records[at].key != key) at++;
  return &records[at];
}

static void apply(Record record) {
  Record *place = find(record.key);
  if (!place->is_complete) record_count++;
  *place = record;
}

static void load(const char *path) {
  FILE *file = fopen(path, "r");
  if (file == NULL) return;
  for (Record record; fread(&record, sizeof record, 1, file) == 1 && record.is_complete;) apply(record);
  fclose(file);
}

/** Saves all records under a new name, and then empties the log. */
static void compact(int log, int checks_sync) {
  ssize_t size = record_count * sizeof(Record);
  int file = open("snapshot.new", O_CREAT | O_TRUNC | O_WRONLY, 0600);
  require(file >= 0 && write(file, records, size) == size, "write");
  require(fsync(file) == 0 || !checks_sync, "fsync");
  close(file);
  int directory = open(".", O_RDONLY);
  require(rename("snapshot.new", "snapshot") == 0 && fsync(directory) == 0, "rename");
  close(directory);
  require(ftruncate(log, 0) == 0 && fsync(log) == 0, "truncate");
}

static void serve(int client, int log) {
  static int writes;
  char line[64] = "";
  Record record = {.is_complete = 1};
  if (read(client, line, sizeof line - 1) <= 0) return;
  if (sscanf(line, "set %ld %ld", &record.key, &record.value) == 2) {
    require(write(log, &record, sizeof record) == sizeof record && fdatasync(log) == 0, "append");
    apply(record);
    if (++writes % WRITES_PER_SNAPSHOT == 0) compact(log, !is_careless);
    dprintf(client, "OK\n");
  } else if (sscanf(line, "get %ld", &record.key) == 1 && find(record.key)->is_complete) {
    dprintf(client, "%ld\n", find(record.key)->value);
  } else {
    dprintf(client, "null\n");
  }
}

int main(int count, char **arguments) {
  require(count == 4 && chdir(arguments[2]) == 0, "chdir");
  is_careless = strcmp(arguments[3], "careless") == 0;
  signal(SIGPIPE, SIG_IGN);
  load("snapshot");
  load("log");
  int log = open("log", O_CREAT | O_APPEND | O_WRONLY, 0600);
  require(log >= 0, "open");
  // What has just been read may be only in the page cache, if an earlier sync has failed.
  compact(log, 1);
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  struct sockaddr_in address = {AF_INET, htons(atoi(arguments[1])), {htonl(INADDR_LOOPBACK)}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  require(bind(listener, (void *)&address, sizeof address) == 0 && listen(listener, 64) == 0, "bind");
  for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) serve(client, log);
}
