// `swift build` takes only one product. Building this target compiles all three programs in parallel.
