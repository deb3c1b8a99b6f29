#define _GNU_SOURCE
#include "CResolver.h"

#include <arpa/nameser.h>
#include <netdb.h>
#include <resolv.h>
#include <string.h>

/// Priority, weight and port stand before the target (RFC 2782).
enum { PORT_AT = 4, TARGET_AT = 6 };

static const char unreadable[] = "the name server's answer cannot be read";

static const char *find(const char *name, ns_type type, tern_service_found *found, void *context) {
    const int target_at = type == ns_t_srv ? TARGET_AT : 0;
    struct __res_state resolver;
    memset(&resolver, 0, sizeof resolver);
    if (res_ninit(&resolver) != 0) return "the resolver cannot be set up";
    unsigned char answer[NS_MAXMSG];
    int length = res_nsearch(&resolver, name, ns_c_in, type, answer, sizeof answer);
    int failure = resolver.res_h_errno;
    res_nclose(&resolver);
    if (length < 0) {
        if (failure == HOST_NOT_FOUND || failure == NO_DATA) return "no such record";
        return failure == TRY_AGAIN ? "no name server gave an answer" : "the query failed";
    }

    ns_msg message;
    if (length > (int)sizeof answer || ns_initparse(answer, length, &message) != 0) return unreadable;
    for (int place = 0; place < ns_msg_count(message, ns_s_an); place++) {
        ns_rr record;
        if (ns_parserr(&message, ns_s_an, place, &record) != 0) return unreadable;
        // The aliases that led to the records stand among them.
        if (ns_rr_type(record) != type) continue;
        if (ns_rr_rdlen(record) <= target_at) return unreadable;
        const unsigned char *data = ns_rr_rdata(record);
        char target[NS_MAXDNAME];
        if (dn_expand(answer, answer + length, data + target_at, target, sizeof target) < 0) {
            return unreadable;
        }
        found(context, target, type == ns_t_srv ? ns_get16(data + PORT_AT) : 0);
    }
    return NULL;
}

const char *tern_find_services(const char *name, tern_service_found *found, void *context) {
    return find(name, ns_t_srv, found, context);
}

const char *tern_find_pointers(const char *name, tern_service_found *found, void *context) {
    return find(name, ns_t_ptr, found, context);
}
