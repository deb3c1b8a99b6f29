// A durable store of registers with a thread for each connection, and a planted race.
// A compare-and-set releases the lock between its two halves, unless it is compiled with -DCORRECT.
// A pause of the whole process does not widen that window, because it also stops the other threads.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { KEYS_MAX = 1 << 16, TEXT_BYTES = 128 };

struct entry {
    char key[TEXT_BYTES], value[TEXT_BYTES];
};

static struct entry entries[KEYS_MAX];
static int count, log_file;
static pthread_mutex_t lock = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;

static struct entry *find(const char *key) {
    for (int index = count - 1; index >= 0; index--)
        if (strcmp(entries[index].key, key) == 0) return &entries[index];
    return NULL;
}

static void apply(const struct entry *new) {
    struct entry *old = find(new->key);
    *(old ? old : &entries[count++]) = *new;
}

static void load(const char *key, char *value) {
    pthread_mutex_lock(&lock);
    struct entry *entry = find(key);
    strcpy(value, entry ? entry->value : "-");
    pthread_mutex_unlock(&lock);
}

static void store(const struct entry *entry) {
    pthread_mutex_lock(&lock);
    if (write(log_file, entry, sizeof *entry) != sizeof *entry || fsync(log_file) != 0) _exit(1);
    apply(entry);
    pthread_mutex_unlock(&lock);
}

static int swap(const struct entry *entry, const char *expected) {
    char value[TEXT_BYTES];
#ifdef CORRECT
    pthread_mutex_lock(&lock);
#endif
    load(entry->key, value);
    int matches = strcmp(value, expected) == 0;
    if (matches) store(entry);
#ifdef CORRECT
    pthread_mutex_unlock(&lock);
#endif
    return matches;
}

// Each request is a line of four words: the operation, the key, the value and the expected value.
static void *serve(void *argument) {
    FILE *peer = fdopen((int)(long)argument, "r");
    char operation[8], expected[TEXT_BYTES], answer[TEXT_BYTES];
    struct entry entry;
    if (fscanf(peer, "%7s %127s %127s %127s", operation, entry.key, entry.value, expected) == 4) {
        strcpy(answer, "yes");
        if (strcmp(operation, "read") == 0) load(entry.key, answer);
        if (strcmp(operation, "write") == 0) store(&entry);
        if (strcmp(operation, "cas") == 0 && !swap(&entry, expected)) strcpy(answer, "no");
        send(fileno(peer), answer, strlen(answer), MSG_NOSIGNAL);
    }
    fclose(peer);
    return NULL;
}

static void recover(void) {
    struct entry entry;
    off_t length = 0;
    if (chdir(getenv("TERN_DATA_DIR")) != 0) exit(1);
    log_file = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
    for (; read(log_file, &entry, sizeof entry) == sizeof entry; length += sizeof entry) apply(&entry);
    if (ftruncate(log_file, length) != 0 || fsync(log_file) != 0 || fsync(open(".", O_RDONLY)) != 0) exit(1);
}

int main(void) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    recover();
    inet_pton(AF_INET, getenv("TERN_ADDRESS"), &address.sin_addr);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 128) != 0) return 2;
    puts("listening");
    fflush(stdout);
    for (;;) {
        pthread_t thread;
        long peer = accept(listener, NULL, NULL);
        if (peer >= 0 && pthread_create(&thread, NULL, serve, (void *)peer) == 0) pthread_detach(thread);
    }
}
