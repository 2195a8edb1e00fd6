// Hands out unique identifiers, and syncs a record for each. The request "DO name" plants a defect.
// Usage: defective-store HOST PORT DIRECTORY NODE
// cspell:ignore kallsyms
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { MAX_CLIENTS = 256 };

static const char assertion[] = "{\"antithesis_assert\":{\"assert_type\":\"always\",\"hit\":true,"
                                "\"must_hit\":true,\"condition\":false,\"message\":\"ids grow\"}}\n";

static int journal;
static int repeats;
static long muted_until_us;
/// The last request that has no immediate effect, and decides what a later event does.
static char armed[64];

static long read_clock_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec % 100000 * 1000000 + now.tv_nsec / 1000;
}

static void dereference_null(void) {
  *(volatile int *)NULL = 1;
}

static int equals(const char *one, const char *other) {
  return strcmp(one, other) == 0;
}

static void append_line(const char *path, const char *line) {
  int file = open(path, O_WRONLY | O_CREAT | O_APPEND, 0600);
  dprintf(file, "%s", line);
  close(file);
}

static void handle_stop(int number) {
  if (equals(armed, "segfault-on-stop")) dereference_null();
  if (equals(armed, "abort-on-stop")) abort();
  _exit(number);
}

static void plant(const char *name) {
  if (equals(name, "segfault")) dereference_null();
  else if (equals(name, "abort")) abort();
  else if (equals(name, "exit")) exit(3);
  else if (equals(name, "assertion")) fputs(assertion, stderr);
  else if (equals(name, "assertion-in-file")) append_line("server.log", assertion);
  else if (equals(name, "race")) fputs("WARNING: ThreadSanitizer: data race\n", stderr);
  else if (equals(name, "repeated-id")) repeats = 2;
  else if (equals(name, "mute")) muted_until_us = read_clock_us() + 12000000;
  else if (equals(name, "new-gap")) close(open("/proc/modules", O_RDONLY));
  else if (equals(name, "segfault-in-child")) {
    if (fork() == 0) dereference_null();
    wait(NULL);
  } else if (strstr(name, "-at-start") != NULL) append_line(name, "");
  else strcpy(armed, name);
}

static void generate(int client, long node) {
  long id = read_clock_us();
  int is_written = write(journal, &id, sizeof id) == sizeof id;
  if (read_clock_us() - id > 2000) fputs("a write stalled\n", stderr);
  if (!is_written || fsync(journal) != 0) {
    if (equals(armed, "segfault-on-error")) dereference_null();
    if (equals(armed, "assertion-on-error")) plant("assertion-in-file");
    fputs("cannot save\n", stderr);
    exit(1);
  }
  if (id < muted_until_us) dprintf(client, "ERR busy\n");
  else dprintf(client, "%ld\n", repeats-- > 0 ? 7 : id * 10 + node);
}

static int serve(int client, long node) {
  char line[64] = {0};
  char name[64];
  if (read(client, line, sizeof line - 1) <= 0) return 0;
  if (sscanf(line, "DO %63s", name) == 1) {
    dprintf(client, "OK\n");
    plant(name);
  } else {
    generate(client, node);
  }
  return 1;
}

int main(int count, char **arguments) {
  if (count != 5 || chdir(arguments[3]) != 0) return 2;
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTERM, handle_stop);
  // The simulator lacks this file, and the program does not need it.
  close(open("/proc/kallsyms", O_RDONLY));
  if (unlink("segfault-at-start") == 0) dereference_null();
  if (unlink("exit-at-start") == 0 || access("always-exit-at-start", F_OK) == 0) return 4;
  append_line("server.log", "started\n");
  journal = open("journal", O_WRONLY | O_CREAT | O_APPEND, 0600);

  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(arguments[2]))};
  inet_pton(AF_INET, arguments[1], &address.sin_addr);
  struct pollfd sockets[MAX_CLIENTS] = {{.fd = socket(AF_INET, SOCK_STREAM, 0), .events = POLLIN}};
  int on = 1;
  setsockopt(sockets[0].fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(sockets[0].fd, (void *)&address, sizeof address) || listen(sockets[0].fd, 64)) return 2;
  for (int open_count = 1;;) {
    poll(sockets, open_count, -1);
    for (int at = open_count - 1; at > 0; at--) {
      if (sockets[at].revents == 0 || serve(sockets[at].fd, atol(arguments[4]))) continue;
      close(sockets[at].fd);
      sockets[at] = sockets[--open_count];
    }
    if (sockets[0].revents != 0 && open_count < MAX_CLIENTS)
      sockets[open_count++] = (struct pollfd){accept(sockets[0].fd, NULL, NULL), POLLIN, 0};
  }
}
