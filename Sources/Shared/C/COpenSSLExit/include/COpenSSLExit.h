// This target has no interface; it acts when it is linked.
