import Glibc
import LabPlatform

/// A traffic-control filter that sends the packets between two addresses to the lab's relay.
///
///     sender's port ── filter ──▶ relay ═ tap ──▶ the supervisor's queue
///     receiver's port ◀── bridge ── relay ═ tap ◀──┘
///
/// `relay` and `tap` are a veth pair, and `relay` is a port of the bridge. Frames return unchanged.
package struct PacketRedirect: Hashable, Sendable {
    /// The interface at which the relay reads and writes frames.
    package static let interface = "tap"
    /// Its peer, to which the filters send the frames.
    package static let port = "relay"

    /// The script that adds the veth pair to the bridge.
    ///
    /// The bridge must neither learn the senders' addresses at this port nor flood it.
    package static let setup = """
        ip -batch - <<END
        link add \(Self.port) gso_max_segs 1 up type veth peer name \(Self.interface)
        link set \(Self.interface) arp off up
        link set \(Self.port) master hub
        link set \(Self.port) type bridge_slave learning off flood off mcast_flood off
        END
        """

    private let device: String
    private let hook: String
    private let match: String

    /// `sender` is a member's number, or nil for the clients; an address may have a prefix length.
    package init(sender: Int?, source: String, destination: String) {
        self.device = sender.map { "member\($0)" } ?? "hub"
        self.hook = sender == nil ? "egress" : "ingress"
        self.match = "match ip src \(source) match ip dst \(destination)"
    }

    /// The command that prepares an interface for filters, before it carries traffic.
    ///
    /// The kernel drops an interface's packets while it adds a qdisc. A failure matters only to `adding`.
    package static func preparing(_ device: String) -> String {
        "tc qdisc add dev \(device) clsact 2>/dev/null || true"
    }

    /// The script that adds filters, each with a priority that identifies it.
    package static func adding(_ filters: [Self: Int]) -> String {
        self.batch(filters) { filter, place in
            """
            qdisc replace dev \(filter.device) clsact
            filter add \(place) protocol ip u32 \(filter.match) action mirred egress redirect dev \(Self.port)
            """
        }
    }

    /// The script that deletes filters, and fails if one remains, but not if one was missing.
    package static func deleting(_ filters: [Self: Int]) -> String {
        self.batch(filters) { "filter delete \($1)" } + " || [ $(\(self.counting(filters))) = 0 ]"
    }

    /// The script that prints the number of these filters that are in place.
    package static func counting(_ filters: [Self: Int]) -> String {
        self.batch(filters) { "filter show \($1)" } + " | grep 'device \(Self.port)' | wc -l"
    }

    private static func batch(
        _ filters: [Self: Int],
        command: (Self, _ place: String) -> String
    ) -> String {
        let lines = filters.map { command($0, "dev \($0.device) \($0.hook) pref \($1)") }
        return "echo '\(lines.joined(separator: "\n"))' | tc -force -batch -"
    }

    /// The reason why this machine cannot relay packets, and the remedy; nil if a trial succeeds.
    static let obstacle: String? = {
        let subject = "delays and bandwidth limits between network namespaces"
        guard NetworkTools.program("tc").contains("/") else {
            return "\(subject) need the program tc; install iproute2, or iproute-tc on Fedora"
        }
        // Outside the lab's user namespace, a kernel with packet sockets answers EPERM.
        let descriptor = socket(AF_PACKET, Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 || errno == EPERM else {
            return
                "\(subject) need packet sockets; load the kernel module af_packet, and allow AF_PACKET"
        }
        if descriptor >= 0 { close(descriptor) }
        if descriptor < 0, NetworkTools.isPrivileged {
            return "\(subject) need packet sockets; add the capability NET_RAW"
                + (Confinement.isContainer ? " with --cap-add NET_RAW" : "")
        }
        let filter = Self(sender: nil, source: "127.1.0.1", destination: "127.2.0.1")
        let script = """
            export LC_ALL=C PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"
            ip link add hub type bridge
            \(Self.setup)
            echo created
            \(Self.adding([filter: 1]))
            echo configured
            """
        let words = NetworkTools.unshare + ["/bin/sh", "-ec", script]
        let output: String
        do { output = try BriefCommand.output(of: words[0], Array(words.dropFirst())) } catch {
            return "\(subject) could not be tried (\(error))"
        }
        let lines = output.split(separator: "\n")
        if lines.last == "configured" { return nil }
        let cause = lines.first { $0 != "created" } ?? "no output"
        let remedy =
            lines.contains("created")
            ? "load the kernel modules sch_ingress, cls_u32 and act_mirred \(Confinement.asRoot)"
            : "see \"netns links\" in tern doctor"
        return "\(subject) cannot be set up (\(cause)); \(remedy)"
    }()
}
