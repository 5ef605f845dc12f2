// Replaces shoald in the guard's tests. Records each start in FILE, then behaves as requested:
//   guard-child FILE live|deaf|spin|exit0|exit5|stop
// live: updates the heartbeat until SIGTERM, then exits with 0. deaf: updates the heartbeat and
// ignores all signals. spin: updates the heartbeat once, then handles one message forever.
// stop: stops itself for a second as a fault does, while it handles a message; then exits with 0.

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "node/guard/fault_table.hpp"
#include "node/guard/page.hpp"

static void announce_stop() {
  using namespace shoal::guard;
  Injection injection;
  injection.deadline_ns = boot_now_ns() + 1'000'000'000;
  injection.stopped[0] = identify(getpid());
  map_faults(getenv(faults_variable))->add(injection);
}

int main(int argc, char** argv) {
  if (argc < 3) return 2;
  shoal::guard::Page* page = shoal::guard::map_page(getenv(shoal::guard::page_variable), false);
  if (page == nullptr) return shoal::guard::page_version + 2;
  signal(SIGTERM, [](int) { _exit(0); });
  const bool deaf = strcmp(argv[2], "deaf") == 0;
  if (deaf) signal(SIGTERM, SIG_IGN);
  if (deaf) page->shutdown_s = 1;
  const bool stops = strcmp(argv[2], "stop") == 0;
  if (stops && page->incarnation > 1) return 0;
  if (stops) announce_stop();
  page->beat();
  page->slots[3].begin("n1/controllers/deployment/default/web", 4711, shoal::guard::boot_now_ns());
  char line[64];
  int size = snprintf(line, sizeof line, "%d %lld\n", getpid(),
                      static_cast<long long>(shoal::guard::boot_now_ns()));
  int fd = open(argv[1], O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (write(fd, line, size_t(size)) != size) return 2;
  close(fd);
  if (stops) return raise(SIGSTOP);
  if (strncmp(argv[2], "exit", 4) == 0) return atoi(argv[2] + 4);
  for (; deaf || strcmp(argv[2], "live") == 0; page->beat()) usleep(10'000);
  for (;;) pause();
}
