#ifndef TERN_CNAMESPACES_H
#define TERN_CNAMESPACES_H

/// Moves the calling thread into a new network namespace. Returns 0, or an errno value.
int tern_network_unshare(void);

/// Moves the calling thread into the network namespace of a descriptor. Returns 0, or an errno value.
int tern_network_enter(int descriptor);

/// Lets an interface of the calling thread's namespace carry 127.0.0.0/8. Returns 0, or an errno value.
int tern_route_localnet(const char *interface);

/// Creates a UTS namespace with a host name. Returns its descriptor, or a negated errno value.
int tern_host_namespace_create(const char *name);

/// Mounts a file over another. Returns 0, or an errno value.
int tern_bind_file(const char *source, const char *target);

/// Gives the calling thread the parent-death signal that the process started with.
///
/// Only the first thread has that signal, so an exec from another thread would lose it.
void tern_keep_death_signal(void);

#endif
