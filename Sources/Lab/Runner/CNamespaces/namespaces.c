#define _GNU_SOURCE
#include "CNamespaces.h"

#include <errno.h>
#include <sched.h>
#include <sys/prctl.h>

int tern_network_unshare(void) {
    return unshare(CLONE_NEWNET) == 0 ? 0 : errno;
}

int tern_network_enter(int descriptor) {
    return setns(descriptor, CLONE_NEWNET) == 0 ? 0 : errno;
}

static int death_signal;

__attribute__((constructor)) static void read_death_signal(void) {
    prctl(PR_GET_PDEATHSIG, &death_signal);
}

void tern_keep_death_signal(void) {
    prctl(PR_SET_PDEATHSIG, death_signal);
}
