import Glibc
import Platform
import Synchronization

/// A packet socket for the IPv4 frames of one interface; see packet(7).
///
/// It receives through a mapped ring, because only root may enlarge a socket's buffer beyond
/// `rmem_max`, which often holds fewer than 200 frames. Each slot begins with a `tpacket2_hdr`:
///
///     0 status   4 length   8 captured length   12 offset of the frame   16 seconds   20 nanoseconds
final class PacketSocket {
    /// From linux/if_packet.h, which Swift does not import.
    private enum Option: Int32 {
        case receiveRing = 5
        case statistics = 6
        case version = 10
        case virtioHeader = 15
    }

    private static let version2 = 1
    private static let ipv4: UInt16 = 0x0800
    private static let slotBytes = 2_048
    private static let slotCount = 8_192
    private static let blockBytes = 65_536
    private static let ringBytes = slotBytes * slotCount

    let descriptor: Int32
    private let ring: UnsafeMutableRawPointer
    private var nextSlot = 0

    init(interface: String) throws {
        let type = SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue
        let descriptor = socket(AF_PACKET, Int32(type), 0)
        guard descriptor >= 0 else { throw PlatformError("opening", "a packet socket") }
        guard Self.configure(descriptor), Self.attach(descriptor, to: interface),
            let ring = mmap(nil, Self.ringBytes, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0),
            ring != MAP_FAILED
        else {
            defer { close(descriptor) }
            throw PlatformError("configuring", "a packet socket")
        }
        self.descriptor = descriptor
        self.ring = ring
    }

    deinit {
        munmap(self.ring, Self.ringBytes)
        close(self.descriptor)
    }

    private static func configure(_ descriptor: Int32) -> Bool {
        func set(_ option: Option, _ values: Int...) -> Bool {
            let words = values.map { UInt32($0) }
            let size = socklen_t(4 * words.count)
            return setsockopt(descriptor, SOL_PACKET, option.rawValue, words, size) == 0
        }
        let blockCount = self.ringBytes / self.blockBytes
        return set(.version, self.version2) && set(.virtioHeader, 1)
            && set(.receiveRing, self.blockBytes, blockCount, self.slotBytes, self.slotCount)
    }

    private static func attach(_ descriptor: Int32, to interface: String) -> Bool {
        let index = if_nametoindex(interface)
        guard index != 0 else { return false }
        // A sockaddr_ll begins with the family, the protocol and the interface.
        var address = sockaddr_storage()
        address.ss_family = sa_family_t(AF_PACKET)
        return withUnsafeMutableBytes(of: &address) { bytes in
            bytes.storeBytes(of: self.ipv4.bigEndian, toByteOffset: 2, as: UInt16.self)
            bytes.storeBytes(of: index, toByteOffset: 4, as: UInt32.self)
            let start = bytes.assumingMemoryBound(to: sockaddr.self).baseAddress
            return bind(descriptor, start, socklen_t(bytes.count)) == 0
        }
    }

    /// The next frame, and the nanoseconds that it has waited in the ring.
    func receive() -> (bytes: [UInt8], wait: Int64)? {
        let slot = self.ring + self.nextSlot * Self.slotBytes
        func word(at offset: Int) -> UInt32 { slot.load(fromByteOffset: offset, as: UInt32.self) }
        // The lowest bit of the status hands the slot from the kernel to this process.
        guard word(at: 0) & 1 == 1 else { return nil }
        atomicMemoryFence(ordering: .acquiring)
        defer {
            atomicMemoryFence(ordering: .releasing)
            slot.storeBytes(of: 0, as: UInt32.self)
            self.nextSlot = (self.nextSlot + 1) % Self.slotCount
        }
        let offset = Int(slot.load(fromByteOffset: 12, as: UInt16.self))
        let bytes = UnsafeBufferPointer(
            start: (slot + offset - RelayedFrame.virtioBytes).assumingMemoryBound(to: UInt8.self),
            count: Int(word(at: 8)) + RelayedFrame.virtioBytes
        )
        let arrival = Double(word(at: 16)) + Double(word(at: 20)) / 1e9
        return (Array(bytes), max(0, Int64((MonotonicClock.wallSeconds() - arrival) * 1e9)))
    }

    /// Whether the kernel has dropped a frame for lack of a slot since the last call.
    func takeOverflow() -> Bool {
        var counts: (frames: UInt32, drops: UInt32) = (0, 0)
        var size = socklen_t(MemoryLayout.size(ofValue: counts))
        let status = getsockopt(
            self.descriptor,
            SOL_PACKET,
            Option.statistics.rawValue,
            &counts,
            &size
        )
        return status == 0 && counts.drops > 0
    }

    /// Returns false if the kernel dropped the frame.
    func send(_ bytes: [UInt8]) -> Bool {
        Glibc.send(self.descriptor, bytes, bytes.count, 0) == bytes.count
    }
}
