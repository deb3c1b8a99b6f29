#include "CNamespaces.h"

#include <errno.h>
#include <linux/ip.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdint.h>
#include <sys/socket.h>
#include <unistd.h>

int tern_route_localnet(const char *interface) {
    unsigned index = if_nametoindex(interface);
    if (index == 0) return errno;
    // Each attribute contains the next, and the last contains the value.
    struct {
        struct nlmsghdr header;
        struct ifinfomsg link;
        struct rtattr families, ipv4, settings, setting;
        uint32_t value;
    } request = {
        .header = {sizeof request, RTM_SETLINK, NLM_F_REQUEST | NLM_F_ACK, 0, 0},
        .link = {.ifi_index = (int)index},
        .families = {20, IFLA_AF_SPEC},
        .ipv4 = {16, AF_INET},
        .settings = {12, IFLA_INET_CONF},
        .setting = {8, IPV4_DEVCONF_ROUTE_LOCALNET},
        .value = 1,
    };
    struct {
        struct nlmsghdr header;
        struct nlmsgerr result;
    } reply = {.result.error = -EPROTO};
    int descriptor = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (descriptor < 0) return errno;
    // The kernel answers before the send returns.
    int failed = send(descriptor, &request, sizeof request, 0) < 0
        || recv(descriptor, &reply, sizeof reply, 0) < 0;
    int code = failed ? errno : -reply.result.error;
    close(descriptor);
    return code;
}
