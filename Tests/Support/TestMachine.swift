import Platform

/// The conditions for skipping tests; `Tests/skips.txt` lists their uses.
///
/// None asks the product, because a regression could then turn off its own tests.
package enum TestMachine {
    /// Whether the long forms of tests run, as under `scripts/accept thorough`.
    package static let isThorough = Environment.get("TERN_THOROUGH") != nil

    /// The folder with other projects' test data; see docs/internals/testing.md.
    package static let outsideData = Environment.get("TERN_TEST_DATA").flatMap {
        $0.isEmpty ? nil : $0
    }

    /// Disk faults need Linux 5.19.
    package static let hasRecentKernel = {
        guard let release = try? Files.readText("/proc/sys/kernel/osrelease") else { return true }
        let numbers = release.split { !$0.isNumber }.compactMap { Int($0) }
        return !numbers.lexicographicallyPrecedes([5, 19])
    }()

    package static let hasIPv6 =
        (try? Files.readText("/proc/net/if_inet6"))?.contains(" lo") ?? false

    #if arch(x86_64)
    package static let isX86 = true
    #else
    package static let isX86 = false
    #endif
}
