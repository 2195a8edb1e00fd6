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

// A mapping ends at a page of the real kernel, and so does what a child shares of it.
IDIOM(whole_pages) {
  const size_t page = getpagesize();
  char *shared = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  char *own = mmap(NULL, page + 1, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  unsigned char resident[3] = {0};
  SHOW(page);
  SHOW(mincore(own, 2 * page, resident));
  SHOW(resident[2]);
  SHOW(mprotect(own + page / 2, 1, PROT_READ));
  if (fork() == 0) _exit(shared[page - 1] = 5);
  show_child();
  SHOW(shared[page - 1]);
}

IDIOM(unusual_mappings) {
  const int flags = MAP_PRIVATE | MAP_ANONYMOUS;
  const size_t page = getpagesize();
#ifdef MAP_32BIT
  SHOW((long)mmap(NULL, 1, PROT_READ, flags | MAP_32BIT, -1, 0) >> 31);
#endif
  SHOW(mmap(NULL, 9L << 40, PROT_NONE, flags, -1, 0) == MAP_FAILED);
  char *pages = mmap(NULL, 3 * page, PROT_READ, flags, -1, 0);
  munmap(pages, page);
  SHOW(mremap(pages + page, page, 2 * page, 0));
  SHOW(mremap(pages, page, 2 * page, 0));
}

// A database may probe its address space, and so map more in all than a process can hold at once.
IDIOM(reused_mappings) {
  const int fd = open("probed", O_RDWR | O_CREAT, 0600);
  const size_t length = 7L << 40;
  SHOW(ftruncate(fd, 1));
  for (int round = 1; round <= 24; round++) {
    char *probe = mmap(NULL, length, PROT_READ, MAP_SHARED, fd, 0);
    char *kept = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    *kept = (char)round;
    SHOW(*probe);
    SHOW(munmap(probe, length));
  }
}

// The same with private memory. What it keeps must survive when addresses are used again.
IDIOM(reused_private_mappings) {
  enum { ROUNDS = 100 };
  const int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
  char *kept[ROUNDS];
  for (int round = 0; round < ROUNDS; round++) {
    const size_t length = round % 2 == 0 ? 900L << 30 : 3L << 40;
    munmap(mmap(NULL, length, PROT_NONE, flags, -1, 0), length);
    char *small = mmap(NULL, 1, PROT_READ | PROT_WRITE, flags, -1, 0);
    *small = (char)round;
    kept[round] = mremap(small, 1, 1 << 20, MREMAP_MAYMOVE);
  }
  int intact = 0;
  for (int round = 0; round < ROUNDS; round++) intact += *kept[round] == round;
  SHOW(intact);
}
