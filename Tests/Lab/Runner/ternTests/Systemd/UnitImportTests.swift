import ClusterImport
import ClusterModel
import Clusters
import Platform
import TestSupport
import Testing

/// The import's reading of units, beside systemd's own.
@Suite struct UnitImportTests {
    private static let count: UInt64 = 1_000
    /// Records the limits of each unit, and then runs it once without them.
    private static let script = #"""
        cat >recorder <<'EOF'
        #!/bin/sh
        cat /proc/$$/environ >"$0.environment"
        for word; do printf '%s\0' "$word"; done >"$0.arguments"
        EOF
        chmod +x recorder
        units=/run/systemd/system
        cp -r "$shared"/*/kv-* $units
        for directory in "$shared"/*/; do ln -s "$PWD/recorder" "$directory/etcd"; done
        mapfile -t names < <(cd $units; printf '%s\n' kv-*.service)
        systemctl daemon-reload
        systemctl show -p Id,LoadState,Restart,RestartUSec,StartLimitBurst,StartLimitIntervalUSec \
            -p MemoryMax,MemoryLimit "${names[@]}" >"$shared/properties"
        (cd $units; mkdir -p "${names[@]/%/.d}")
        for name in "${names[@]}"; do
            printf '[Service]\nType=oneshot\nRestart=no\nMemoryMax=\nMemoryLimit=\n' >"$units/$name.d/zz.conf"
        done
        systemctl daemon-reload
        printf '%s\n' "${names[@]}" | xargs -n 50 systemctl start >/dev/null 2>&1 || true
        """#

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `generated units have the command, the variables and the limits that systemd gives them`()
        async throws
    {
        let directory = try TemporaryDirectory()
        defer { withExtendedLifetime(directory) {} }
        let units = (0..<Self.count).map { GeneratedUnit(seed: $0, in: directory.path) }
        for (path, text) in units.flatMap(\.files) {
            try Files.makeDirectories(Files.parent(of: path))
            try Files.writeAtomically(text.utf8, to: path)
        }
        try await TestBed.system.run(
            "shared=\(directory.path)\n" + Self.script,
            sharing: directory.path
        )
        let properties = try Self.properties(in: Files.readText("\(directory.path)/properties"))
        var (accepted, refused) = (0, 0)
        for unit in units {
            let shown = try #require(properties[unit.name])
            let files = Comment(rawValue: unit.files.map { "# \($0)\n\($1)" }.joined())
            let imported = try? ImportedService(paths: unit.files.map(\.path))
            guard shown["LoadState"] == "loaded" else {
                #expect(imported == nil, files)
                continue
            }
            accepted += 1
            guard let imported else {
                refused += 1
                continue
            }
            try Self.compareProcess(of: unit, with: imported, files)
            try Self.compare(shown, with: #require(imported.limits), files)
        }
        print(
            "systemd accepts \(accepted) of \(Self.count) units, and the import refuses \(refused) of those"
        )
        #expect(accepted > Self.count / 2)
        #expect(refused <= accepted / 10)
    }

    private static func properties(in text: String) -> [String: [String: String]] {
        var all: [String: [String: String]] = [:]
        for block in text.split(separator: "\n\n") {
            let values = Self.assignments(block.split(separator: "\n").map(String.init))
            all[values["Id"] ?? ""] = values
        }
        return all
    }

    private static func assignments(_ lines: [String]) -> [String: String] {
        let pairs = lines.map { line in
            let name = line.prefix { $0 != "=" }
            return (String(name), String(line[name.endIndex...].dropFirst()))
        }
        return Dictionary(pairs) { _, last in last }
    }

    /// Empty arguments do not count, because the import marks an unset variable in their place.
    private static func compareProcess(
        of unit: GeneratedUnit,
        with imported: ImportedService,
        _ files: Comment
    ) throws {
        func recorded(_ name: String) throws -> [String] {
            try Files.readText("\(unit.directory)/etcd.\(name)").split(separator: "\0").map(
                String.init
            )
        }
        #expect(try imported.arguments.filter { !$0.isEmpty } == recorded("arguments"), files)
        let ofManager = ["PATH", "LANG", "INVOCATION_ID", "JOURNAL_STREAM", "USER"]
        let environment = try Self.assignments(recorded("environment")).filter { name, _ in
            !ofManager.contains(name) && !name.hasPrefix("SYSTEMD_") && !name.hasPrefix("MEMORY_")
        }
        #expect(imported.environment == environment, files)
    }

    private static func compare(
        _ shown: [String: String],
        with limits: UnitLimits,
        _ files: Comment
    ) {
        func span(_ key: String) -> Duration? { TimeSpan.duration(parsing: shown[key] ?? "") }
        #expect(limits.restart.rawValue == shown["Restart"], files)
        #expect(limits.restartDelay == span("RestartUSec"), files)
        #expect("\(limits.startLimitBurst)" == shown["StartLimitBurst"], files)
        #expect(limits.startLimitInterval == span("StartLimitIntervalUSec"), files)
        for (key, memory) in [
            ("MemoryMax", limits.memoryMax), ("MemoryLimit", limits.olderMemoryLimit),
        ] {
            switch memory {
            case .unlimited: #expect(shown[key] == "infinity", files)
            case .bytes(let count): #expect(shown[key] == "\(count)", files)
            case .percentage: #expect(shown[key] != "infinity", files)
            }
        }
    }
}
