// Mappings, and memory that processes share.
#include "idioms.h"

IDIOM(shared_memory) {
  sem_t *semaphore =
      mmap(NULL, sizeof *semaphore, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  const int segment = shmget(IPC_PRIVATE, 64, 0600);
  int *value = shmat(segment, NULL, 0);
  SHOW(shmctl(segment, IPC_RMID, NULL));
  sem_init(semaphore, 1, 0);
  if (fork() == 0) {
    usleep(1000);
    *value = 7;
    _exit(sem_post(semaphore));
  }
  SHOW(sem_wait(semaphore));
  SHOW(*value);
}

IDIOM(unusual_mappings) {
  const int flags = MAP_PRIVATE | MAP_ANONYMOUS;
  SHOW((long)mmap(NULL, 1, PROT_READ, flags | MAP_32BIT, -1, 0) >> 31);
  SHOW(mmap(NULL, 9L << 40, PROT_NONE, flags, -1, 0) == MAP_FAILED);
  char *pages = mmap(NULL, 3 << 12, PROT_READ, flags, -1, 0);
  munmap(pages, 1 << 12);
  SHOW(mremap(pages + (1 << 12), 1 << 12, 2 << 12, 0));
  SHOW(mremap(pages, 1 << 12, 2 << 12, 0));
}
