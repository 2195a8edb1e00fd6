// Starting, ending and inspecting processes.
#include "idioms.h"

IDIOM(spawn) {
  char *words[] = {"sh", "-c", "exit $CODE", NULL};
  char *variables[] = {"CODE=3", NULL};
  pid_t child;
  SHOW(posix_spawn(&child, "./missing", NULL, NULL, words, NULL));
  SHOW(posix_spawn(&child, "/bin/sh", NULL, NULL, words, variables));
  siginfo_t info;
  SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
  SHOW(info.si_status);
  show_child();
  SHOW(wait(NULL));
}

IDIOM(child_signals) {
  const pid_t child = fork();
  if (child == 0) pause();
  SHOW(waitpid(child, NULL, WNOHANG));
  SHOW(setpgid(child, child));
  SHOW(kill(-child, SIGKILL));
  show_child();
  pipe(fds);
  close(fds[0]);
  if (fork() == 0) _exit(write(fds[1], "a", 1));
  show_child();
}

IDIOM(introspection) {
  struct ifaddrs *interfaces;
  pthread_attr_t attributes;
  SHOW(getifaddrs(&interfaces));
  SHOW(strcmp(interfaces->ifa_name, "lo"));
  SHOW(pthread_getattr_np(pthread_self(), &attributes));
  SHOW(access("/proc/self/status", R_OK));
}

IDIOM(kernel_settings) {
  const char *paths[] = {"/proc/cmdline", "/proc/self/io", "/proc/sys/kernel/hostname",
                         "/proc/sys/vm/max_map_count", "/proc/vmstat"};
  for (size_t index = 0; index < sizeof paths / sizeof paths[0]; index++)
    SHOW(read(open(paths[index], O_RDONLY), bytes, 1));
  for (int index = 0; index < 2; index++)
    SHOW(read(open("/proc/sys/kernel/random/uuid", O_RDONLY), bytes + 64 * index, 64));
  SHOW(bytes[14]);
  SHOW(memcmp(bytes, bytes + 64, 36) == 0);
}
