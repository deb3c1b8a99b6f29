#ifndef TERN_CNAMESPACES_H
#define TERN_CNAMESPACES_H

/// Moves the calling thread into a new network namespace. Returns 0, or an errno value.
int tern_network_unshare(void);

/// Moves the calling thread into the network namespace of a descriptor. Returns 0, or an errno value.
int tern_network_enter(int descriptor);

/// Gives the calling thread the parent-death signal that the process started with.
///
/// Only the first thread has that signal, so an exec from another thread would lose it.
void tern_keep_death_signal(void);

#endif
