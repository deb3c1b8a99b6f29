"""A replicated system that logs what really happened. It imports nothing from the lab or from the comparison."""
