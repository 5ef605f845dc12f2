// shoal-pause keeps the namespaces of a pod open until it gets SIGTERM or SIGINT. If the containers
// of the pod share their processes, it is their first process, and so it reaps orphans.

#include <signal.h>
#include <sys/wait.h>

int main() {
  sigset_t awaited;
  sigemptyset(&awaited);
  sigaddset(&awaited, SIGCHLD);
  sigaddset(&awaited, SIGINT);
  sigaddset(&awaited, SIGTERM);
  sigprocmask(SIG_BLOCK, &awaited, nullptr);
  for (;;) {
    const int received = sigwaitinfo(&awaited, nullptr);
    if (received == SIGINT || received == SIGTERM) return 0;
    while (waitpid(-1, nullptr, WNOHANG) > 0) {
    }
  }
}
