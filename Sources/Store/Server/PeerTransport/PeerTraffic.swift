/// What has passed between this member and a peer since it is known; snapshots are not counted.
package struct PeerTraffic: Sendable {
    package internal(set) var sentBytes = 0
    /// What came on the peer's streams.
    package internal(set) var receivedBytes = 0
    /// Messages that found no stream with room, or were posted in vain.
    package internal(set) var failures = 0
    /// How often its last stream that was being read has ended.
    package internal(set) var disconnections = 0
}
