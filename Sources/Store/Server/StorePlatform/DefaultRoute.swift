package import Platform

/// Where this machine sends what is for nobody near: the way on which others most likely reach it.
package enum DefaultRoute {
    /// The machine's address there, of IPv4 if it has one; nil without a default route.
    package static func address() -> String? {
        self.address(
            routes: (try? Files.readText("/proc/net/route")) ?? "",
            routesOfIPv6: (try? Files.readText("/proc/net/ipv6_route")) ?? "",
            addresses: InterfaceAddress.all()
        )
    }

    /// The same from the kernel's two tables and the interfaces' addresses.
    package static func address(
        routes: String,
        routesOfIPv6: String,
        addresses: [InterfaceAddress]
    ) -> String? {
        let first = self.interface(routes).flatMap { interface in
            addresses.first { $0.interface == interface && !$0.isIPv6 }
        }
        if let first { return first.address }
        return self.interfaceOfIPv6(routesOfIPv6).flatMap { interface in
            // Addresses of fe80::/10 mean nothing without an interface.
            addresses.first {
                $0.interface == interface && $0.isIPv6 && !$0.address.hasPrefix("fe8")
            }?.address
        }
    }

    /// Columns: interface, destination, gateway, flags, references, use, metric, mask.
    private static func interface(_ routes: String) -> String? {
        let defaults = routes.split(separator: "\n").compactMap { line -> (String, Int)? in
            let fields = line.split { $0 == "\t" || $0 == " " }
            guard fields.count > 7, fields[1] == "00000000", fields[7] == "00000000" else {
                return nil
            }
            return (String(fields[0]), Int(fields[6]) ?? 0)
        }
        return defaults.min { $0.1 < $1.1 }?.0
    }

    /// Columns: destination and its length, source and its length, next hop, metric, references, use,
    /// flags, interface.
    private static func interfaceOfIPv6(_ routes: String) -> String? {
        let defaults = routes.split(separator: "\n").compactMap { line -> (String, Int)? in
            let fields = line.split(separator: " ")
            // Without any IPv6 beyond this machine the kernel keeps a default that refuses, on lo.
            guard fields.count > 9, fields[1] == "00", fields[9] != "lo",
                fields[0].allSatisfy({ $0 == "0" })
            else { return nil }
            return (String(fields[9]), Int(fields[5], radix: 16) ?? 0)
        }
        return defaults.min { $0.1 < $1.1 }?.0
    }
}
