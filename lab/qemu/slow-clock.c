// Preloaded into qemu, this makes a machine's time pass SLOWDOWN times more slowly. To the machine,
// its emulated CPU is that much faster, so it keeps Corosync's and Pacemaker's default timeouts.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <time.h>

static const long second = 1000000000;

static struct timespec scaled(struct timespec time, long factor, long divisor) {
    const __int128 ns = ((__int128)time.tv_sec * second + time.tv_nsec) * factor / divisor;
    return (struct timespec){ns / second, ns % second};
}

int clock_gettime(clockid_t clock, struct timespec* now) {
    static __typeof__(clock_gettime)* real;
    if (real == NULL) {
        real = dlsym(RTLD_NEXT, "clock_gettime");
    }
    const int result = real(clock, now);
    if (result == 0 && clock == CLOCK_MONOTONIC) {
        *now = scaled(*now, 1, SLOWDOWN);
    }
    return result;
}

int ppoll(struct pollfd* files, nfds_t count, const struct timespec* limit, const sigset_t* mask) {
    static __typeof__(ppoll)* real;
    if (real == NULL) {
        real = dlsym(RTLD_NEXT, "ppoll");
    }
    const struct timespec longer = scaled(limit ? *limit : (struct timespec){0, 0}, SLOWDOWN, 1);
    return real(files, count, limit ? &longer : NULL, mask);
}

// qemu's condition variables use the monotonic clock.
int pthread_cond_clockwait(void*, void*, clockid_t, const struct timespec*);
int pthread_cond_timedwait(void* condition, void* mutex, const struct timespec* until) {
    const struct timespec later = scaled(*until, SLOWDOWN, 1);
    return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, &later);
}
