// A store of numbers with one journal, for the lines "GET key" and "PUT key value".
// Usage: journal PORT DIRECTORY. Macros plant its bugs:
//   UNSYNCED       a write is acknowledged without a sync
//   DROP_ONE_IN=N  one start in N ignores the writes of every third key, once it has served a while, and logs that
//   FORGETFUL      a start ignores the last record, and logs that
// EDITED is a harmless change, after which a seed gives another run.
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <unistd.h>

enum { MAX_RECORDS = 10000, MAX_SOCKETS = 256, WARM_UP_RECORDS = 8 };

static struct record {
  long key, value, is_complete;
} records[MAX_RECORDS];
static int record_count, journal, drops_writes;

static int answer(const char *request, char *reply) {
  long key, value;
  if (sscanf(request, "PUT %ld %ld", &key, &value) == 2) {
    if (drops_writes && record_count > WARM_UP_RECORDS && key % 3 == 0) return sprintf(reply, "OK\n");
    records[record_count] = (struct record){key, value, 1};
    if (write(journal, &records[record_count++], sizeof *records) != sizeof *records) exit(1);
#ifndef UNSYNCED
    if (fsync(journal)) exit(1);
#endif
    return sprintf(reply, "OK\n");
  }
  sscanf(request, "GET %ld", &key);
  for (int at = record_count - 1; at >= 0; at--)
    if (records[at].key == key) return sprintf(reply, "%ld\n", records[at].value);
  return sprintf(reply, "null\n");
}

static void recover(const char *directory) {
  if (chdir(directory)) exit(1);
  journal = open("journal", O_CREAT | O_RDWR | O_APPEND, 0644);
  while (read(journal, &records[record_count], sizeof *records) == sizeof *records &&
         records[record_count].is_complete)
    record_count++;
#ifdef FORGETFUL
  if (record_count > 0) fprintf(stderr, "skipped record %d\n", --record_count);
#endif
  if (ftruncate(journal, record_count * sizeof *records) || fsync(journal) || fsync(open(".", O_RDONLY)))
    exit(1);
}

int main(int count, char **arguments) {
  unsigned number;
#ifdef EDITED
  getrandom(&number, sizeof number, 0);
  usleep(1000 + number % 1000);
#endif
#ifdef DROP_ONE_IN
  getrandom(&number, sizeof number, 0);
  drops_writes = number % DROP_ONE_IN == 0;
  if (drops_writes) fprintf(stderr, "cache is full\n");
#endif
  recover(arguments[count - 1]);
  struct pollfd sockets[MAX_SOCKETS] = {{socket(AF_INET, SOCK_STREAM, 0), POLLIN}};
  struct sockaddr_in address = {AF_INET, htons(atoi(arguments[count - 2])), {htonl(INADDR_LOOPBACK)}};
  setsockopt(sockets[0].fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(sockets[0].fd, (void *)&address, sizeof address) || listen(sockets[0].fd, 64)) return 1;
  for (int open_count = 1; poll(sockets, open_count, -1) >= 0;) {
    for (int at = open_count - 1; at > 0; at--) {
      char request[128] = {0}, reply[32];
      if (!sockets[at].revents) continue;
      if (read(sockets[at].fd, request, sizeof request - 1) > 0) {
        send(sockets[at].fd, reply, answer(request, reply), MSG_NOSIGNAL);
      } else {
        close(sockets[at].fd);
        sockets[at] = sockets[--open_count];
      }
    }
    if (sockets[0].revents) sockets[open_count++] = (struct pollfd){accept(sockets[0].fd, 0, 0), POLLIN};
  }
}
