// The first process of every pod. It holds the pod's namespaces and reaps orphaned processes.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static void stop(int) {
  _exit(0);
}

static void reap(int) {
  while (waitpid(-1, NULL, WNOHANG) > 0) {
  }
}

int main(int count, char **arguments) {
  // `kubeadm upgrade` tests pods with a Job that runs `pause -v`, which has to exit.
  if (count > 1 && !strcmp(arguments[1], "-v")) return printf("pause.c " VERSION "\n") < 0;
  signal(SIGINT, stop);
  signal(SIGTERM, stop);
  signal(SIGCHLD, reap);
  for (;;) pause();
}
