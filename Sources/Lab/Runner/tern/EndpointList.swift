import ArgumentParser

/// One or more endpoints separated by commas, as in etcdctl's `--endpoints`.
struct EndpointList: ExpressibleByArgument {
    let items: [String]

    init?(argument: String) {
        self.items = argument.split { $0 == "," }.map { String($0.trimmingPrefix { $0 == " " }) }
        if self.items.isEmpty { return nil }
    }
}
