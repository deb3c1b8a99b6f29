/// The sizes of a member's backend, in bytes, and the rules of automatic defragmentation that depend on them.
package struct BackendSpace {
    /// Less free space is not worth a copy of the backend, unless the quota is small.
    private static let gainMin = 100 << 20

    let size: Int
    let inUse: Int
    /// Not positive if there is none.
    let quota: Int

    package init(size: Int, inUse: Int, quota: Int) {
        (self.size, self.inUse, self.quota) = (size, inUse, quota)
    }

    /// Whether a tenth of the quota is left, so that the next writes do not raise the alarm again.
    package var hasRoom: Bool { self.quota <= 0 || self.size <= self.quota - self.quota / 10 }

    /// Under an alarm it is tried even without free pages, because the others may be half empty.
    package func needsDefragmentation(hasAlarm: Bool) -> Bool {
        let gainMin = self.quota > 0 ? min(Self.gainMin, self.quota / 4) : Self.gainMin
        let free = self.size - self.inUse
        return hasAlarm && !self.hasRoom || free >= max(self.inUse, gainMin)
    }

    /// The disk space for the copy, and for the WAL that grows meanwhile.
    package var diskBytesNeeded: Int { self.inUse + self.inUse / 8 + FreeSpace.scarceBytes }
}
