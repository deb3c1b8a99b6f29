import Basics
import EtcdAPI

/// Whether the cluster is on its way to the version before its own.
public struct Downgrade: Hashable, Sendable {
    public var isEnabled = false
    /// The version to go down to; empty when none was ever asked for.
    public var target = ""

    public init(isEnabled: Bool = false, target: String = "") {
        self.isEnabled = isEnabled
        self.target = target
    }

    /// The version to go down to while that is under way.
    var goal: ClusterVersion? { self.isEnabled ? ClusterVersion(self.target)?.release : nil }

    /// What has to be agreed on for a wish in a cluster of that version; nil for nothing.
    func change(
        for wish: DowngradeWish,
        from version: ClusterVersion
    ) throws(EtcdError) -> DowngradeInfoSetRequest? {
        switch wish {
        case .cancel: return self.isEnabled ? DowngradeInfoSetRequest() : nil
        case .validate(let goal), .enable(let goal):
            guard goal == version.previous else { throw .invalidDowngradeTargetVersion }
            guard !self.isEnabled else { throw .downgradeInProcess }
            guard case .enable = wish else { return nil }
            return DowngradeInfoSetRequest(enabled: true, ver: goal.description)
        }
    }

    init(decodingJSON text: [UInt8]) throws(JSONError) {
        var reader = JSONReader(text)
        var found = Downgrade()
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            switch name {
            case "target-version": found.target = try reader.string()
            case "enabled": found.isEnabled = try reader.bool()
            default: try reader.skip()
            }
        }
        try reader.end()
        self = found
    }

    func encodeJSON() -> [UInt8] {
        var writer = JSONWriter()
        writer.object {
            $0.name("target-version")
            $0.string(self.target)
            $0.name("enabled")
            $0.bool(self.isEnabled)
        }
        return writer.bytes
    }
}

/// What a `DowngradeRequest` means.
enum DowngradeWish {
    case validate(ClusterVersion)
    case enable(ClusterVersion)
    case cancel

    init(_ request: DowngradeRequest) throws(EtcdError) {
        switch request.action {
        case .validate: self = .validate(try Self.release(request.version))
        case .enable: self = .enable(try Self.release(request.version))
        case .cancel: self = .cancel
        default: throw .unknownMethod
        }
    }

    /// "3.5" and "3.5.16" both stand for 3.5.0.
    private static func release(_ text: String) throws(EtcdError) -> ClusterVersion {
        guard let version = ClusterVersion(text) ?? ClusterVersion(text + ".0") else {
            throw .wrongDowngradeVersionFormat
        }
        return version.release
    }
}
