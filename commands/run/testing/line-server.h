// The server of the test stores: it passes each request, which must arrive in one piece, to a function.
#include <arpa/inet.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

enum { MAX_CLIENTS = 256 };

/// Once this is set, new clients are turned away, and the server ends when the last one has left.
static volatile sig_atomic_t is_stopping;

/// Returns the exit code of the program.
static int run_server(const char *host, const char *port, void (*serve)(int, const char *)) {
  struct sockaddr_in address = {AF_INET, htons(atoi(port)), {inet_addr(host)}};
  struct pollfd sockets[MAX_CLIENTS] = {{socket(AF_INET, SOCK_STREAM, 0), POLLIN}};
  int on = 1, open_count = 1;
  setsockopt(sockets[0].fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(sockets[0].fd, (void *)&address, sizeof address) < 0 || listen(sockets[0].fd, 64) < 0)
    return 2;
  while (!is_stopping || open_count > 1) {
    if (poll(sockets, open_count, -1) < 0) continue;
    for (int at = open_count - 1; at > 0; at--) {
      char line[128] = "";
      if (sockets[at].revents == 0) continue;
      if (read(sockets[at].fd, line, sizeof line - 1) > 0) {
        serve(sockets[at].fd, line);
        continue;
      }
      close(sockets[at].fd);
      sockets[at] = sockets[--open_count];
    }
    if (sockets[0].revents == 0 || open_count == MAX_CLIENTS) continue;
    int client = accept(sockets[0].fd, NULL, NULL);
    if (is_stopping) close(client);
    else sockets[open_count++] = (struct pollfd){client, POLLIN};
  }
  return 0;
}
