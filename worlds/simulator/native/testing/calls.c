// Makes the system calls of a script, which linux/testing/call-scripts.ts describes.
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_LINES = 1 << 16 };

static struct {
  long result;
  unsigned char *output;
  long output_length;
} lines[MAX_LINES];

static unsigned char *decode(const char *hex) {
  unsigned char *bytes = malloc(strlen(hex) / 2 + 1);
  for (size_t at = 0; 2 * at < strlen(hex); at++) sscanf(hex + 2 * at, "%2hhx", &bytes[at]);
  return bytes;
}

static long parse_argument(const char *word, int line) {
  switch (word[0]) {
  case '$':
    return lines[atol(word + 1)].result;
  case '@':
    return (long)lines[atol(word + 1)].output;
  case '<':
    return (long)decode(word + 1);
  case '>':
    lines[line].output_length = atol(word + 1);
    lines[line].output = calloc(lines[line].output_length + 1, 1);
    return (long)lines[line].output;
  case '=':
    lines[line].output_length = strlen(word + 1) / 2;
    lines[line].output = decode(word + 1);
    return (long)lines[line].output;
  default:
    return atol(word);
  }
}

int main(int, char **words) {
  FILE *script = fopen(words[1], "r");
  char text[4096];
  signal(SIGPIPE, SIG_IGN);
  for (int line = 0; line < MAX_LINES && fgets(text, sizeof text, script) != NULL; line++) {
    long args[7] = {0};
    long *next = args;
    for (char *word = strtok(text, " \n"); word != NULL; word = strtok(NULL, " \n"))
      *next++ = parse_argument(word, line);
    const long result = syscall(args[0], args[1], args[2], args[3], args[4], args[5], args[6]);
    lines[line].result = result == -1 ? -errno : result;
    printf("%ld ", lines[line].result);
    for (long at = 0; at < lines[line].output_length; at++) printf("%02x", lines[line].output[at]);
    puts("");
  }
}
