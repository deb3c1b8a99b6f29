#define _GNU_SOURCE
#include "CPlatform.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { LISTENING = 10, ANY_STATE = 0xFFFFFFFF };

static ssize_t ask(int netlink, const struct tern_socket_question *question) {
    struct {
        struct nlmsghdr header;
        struct inet_diag_req_v2 body;
    } request;
    memset(&request, 0, sizeof request);
    request.header.nlmsg_len = sizeof request;
    request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
    // Without NLM_F_DUMP the kernel looks into its hash table and walks nothing.
    request.header.nlmsg_flags = NLM_F_REQUEST | (question->is_listening ? NLM_F_DUMP : 0);
    request.body.sdiag_family = question->family;
    request.body.sdiag_protocol = IPPROTO_TCP;
    request.body.idiag_states = question->is_listening ? 1 << LISTENING : ANY_STATE;
    request.body.id.idiag_sport = htons(question->local_port);
    request.body.id.idiag_dport = htons(question->remote_port);
    memcpy(request.body.id.idiag_src, question->local_host, sizeof question->local_host);
    memcpy(request.body.id.idiag_dst, question->remote_host, sizeof question->remote_host);
    request.body.id.idiag_cookie[0] = INET_DIAG_NOCOOKIE;
    request.body.id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
    return send(netlink, &request, sizeof request, 0);
}

/// Whether the socket is what was asked for: where no connection is, the kernel offers a listener.
static int answers(const struct inet_diag_msg *socket, const struct tern_socket_question *question) {
    return socket->id.idiag_sport == htons(question->local_port)
        && socket->id.idiag_dport == htons(question->remote_port);
}

static int receive(
    int netlink, const struct tern_socket_question *question, uint32_t *inodes, int capacity
) {
    union {
        struct nlmsghdr header;
        char space[16384];
    } buffer;
    int count = 0;
    for (;;) {
        ssize_t length = recv(netlink, &buffer, sizeof buffer, 0);
        if (length < 0 && errno == EINTR) continue;
        if (length <= 0) return length < 0 ? -errno : -EPROTO;
        unsigned left = (unsigned)length;
        for (struct nlmsghdr *each = &buffer.header; NLMSG_OK(each, left);
             each = NLMSG_NEXT(each, left)) {
            if (each->nlmsg_type == NLMSG_DONE) return count;
            if (each->nlmsg_type == NLMSG_ERROR)
                return ((struct nlmsgerr *)NLMSG_DATA(each))->error;
            const struct inet_diag_msg *found = NLMSG_DATA(each);
            if (answers(found, question) && found->idiag_inode != 0 && count < capacity)
                inodes[count++] = found->idiag_inode;
            if (!(each->nlmsg_flags & NLM_F_MULTI)) return count;
        }
    }
}

int tern_find_sockets(
    const struct tern_socket_question *question, uint32_t *inodes, int capacity
) {
    int netlink = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    if (netlink < 0) return -errno;
    int result = ask(netlink, question) < 0 ? -errno : receive(netlink, question, inodes, capacity);
    close(netlink);
    return result;
}

int tern_accept(int listener) {
    int accepted;
    do {
        accepted = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    } while (accepted < 0 && errno == EINTR);
    return accepted < 0 ? -errno : accepted;
}

static int64_t read_clock(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * 1000000000LL + time.tv_nsec;
}

/// How far the wall clock is ahead of the monotonic one, at the last look; only one thread reads
/// sockets. It changes when somebody sets the clock, or the machine was suspended.
static int64_t clocks_apart;

int tern_stamp_arrivals(int descriptor) {
    if (clocks_apart == 0) clocks_apart = read_clock(CLOCK_REALTIME) - read_clock(CLOCK_MONOTONIC);
    int on = 1;
    return setsockopt(descriptor, SOL_SOCKET, SO_TIMESTAMPNS, &on, sizeof on) == 0 ? 0 : errno;
}

/// How long ago the kernel stamped what a message has brought; 0 when it did not.
static int64_t age_of(struct msghdr *message) {
    struct cmsghdr *control = CMSG_FIRSTHDR(message);
    if (control == NULL || control->cmsg_type != SCM_TIMESTAMPNS) return 0;
    struct timespec stamp;
    memcpy(&stamp, CMSG_DATA(control), sizeof stamp);
    int64_t came = stamp.tv_sec * 1000000000LL + stamp.tv_nsec;
    int64_t now = read_clock(CLOCK_REALTIME);
    int64_t age = now - came;
    if (age < 0 || age > 1000000) {
        // The stamp is of the wall clock: where that was set meanwhile, what it showed before counts.
        int64_t steady = read_clock(CLOCK_MONOTONIC);
        int64_t former = steady + clocks_apart - came;
        clocks_apart = now - steady;
        if (age < 0 || (former >= 0 && former < age)) age = former;
    }
    return age > 0 ? age : 0;
}

ssize_t tern_receive(int descriptor, void *buffer, size_t capacity, int64_t *age) {
    union {
        struct cmsghdr header;
        char space[CMSG_SPACE(sizeof(struct timespec))];
    } control;
    struct iovec part = {.iov_base = buffer, .iov_len = capacity};
    struct msghdr message = {
        .msg_iov = &part,
        .msg_iovlen = 1,
        .msg_control = &control,
        .msg_controllen = sizeof control,
    };
    ssize_t length;
    do {
        length = recvmsg(descriptor, &message, MSG_DONTWAIT);
    } while (length < 0 && errno == EINTR);
    *age = length > 0 ? age_of(&message) : 0;
    return length < 0 ? -errno : length;
}
