#ifndef TERN_CRESOLVER_H
#define TERN_CRESOLVER_H

#include <stdint.h>

/// Is given one record; `target` has no dot at its end, and lasts for the call.
typedef void tern_service_found(void *context, const char *target, uint16_t port);

/// Asks the system's resolver, with its search list, for the SRV records of a name.
///
/// Returns null, or why there are none; what was found until then does not count.
const char *tern_find_services(const char *name, tern_service_found *found, void *context);

/// Does the same for the PTR records of an absolute name; their port is 0.
const char *tern_find_pointers(const char *name, tern_service_found *found, void *context);

#endif
