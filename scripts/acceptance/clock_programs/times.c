// For each number of milliseconds on its input, prints each way to read the clock, and the length of each wait.
#define _GNU_SOURCE
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static int milliseconds;
static sem_t posted;

static double seconds(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static struct timespec deadline(int factor) {
    double time = seconds(CLOCK_REALTIME) + factor * milliseconds / 1e3;
    return (struct timespec){(time_t)time, (time - (time_t)time) * 1e9};
}

static void condition(void) {
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    pthread_cond_t never = PTHREAD_COND_INITIALIZER;
    struct timespec end = deadline(1), copy = end;
    pthread_mutex_lock(&mutex);
    while (pthread_cond_timedwait(&never, &mutex, &end) == 0) {}
    if (end.tv_sec != copy.tv_sec) _exit(1);
}

static void sleep_until(void) {
    struct timespec end = deadline(1);
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &end, NULL);
}

static void timer(void) {
    struct pollfd file = {timerfd_create(CLOCK_REALTIME, 0), POLLIN, 0};
    timerfd_settime(file.fd, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = deadline(1)}, NULL);
    poll(&file, 1, -1);
    close(file.fd);
}

/// Another thread ends this wait long before its deadline.
static void semaphore(void) {
    struct timespec end = deadline(100);
    sem_timedwait(&posted, &end);
}

static void post(void) {
    poll(NULL, 0, milliseconds);
    sem_post(&posted);
}

static struct wait {
    const char *name;
    void (*run)(void);
    pthread_t thread;
    double length;
} waits[] = {
    {"until.condition", condition}, {"until.sleep", sleep_until}, {"until.timer", timer},
    {"wait.semaphore", semaphore}, {"wait.poll", post},
};

static void *measure(void *argument) {
    struct wait *wait = argument;
    double start = seconds(CLOCK_MONOTONIC);
    wait->run();
    wait->length = seconds(CLOCK_MONOTONIC) - start;
    return NULL;
}

int main(void) {
    enum { COUNT = sizeof waits / sizeof *waits };
    sem_init(&posted, 0, 0);
    while (scanf("%d", &milliseconds) == 1) {
        struct timeval day, direct_day;
        struct timespec direct;
        gettimeofday(&day, NULL);
        syscall(SYS_gettimeofday, &direct_day, NULL);
        syscall(SYS_clock_gettime, CLOCK_REALTIME, &direct);
        printf("wall.precise=%f wall.coarse=%f wall.day=%f wall.time=%ld monotonic=%f", seconds(CLOCK_REALTIME),
               seconds(CLOCK_REALTIME_COARSE), day.tv_sec + day.tv_usec / 1e6, time(NULL), seconds(CLOCK_MONOTONIC));
        printf(" wall.direct=%ld wall.directDay=%ld wall.directTime=%ld", direct.tv_sec, direct_day.tv_sec, syscall(SYS_time, NULL));
        for (int index = 0; index < COUNT; index++) pthread_create(&waits[index].thread, NULL, measure, &waits[index]);
        for (int index = 0; index < COUNT; index++) {
            pthread_join(waits[index].thread, NULL);
            printf(" %s=%f", waits[index].name, waits[index].length);
        }
        puts("");
        fflush(stdout);
    }
}
