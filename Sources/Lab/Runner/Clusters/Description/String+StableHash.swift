extension String {
    /// FNV-1a, which unlike `hashValue` is the same in every process.
    package var stableHash: UInt64 {
        self.utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x0000_0100_0000_01B3 }
    }
}
