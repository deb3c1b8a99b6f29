import Raft
import Simulator
import Storage
import Testing

@Suite struct RecordTypeTests {
    /// The log has a committed last entry and an overwritten one, which a changed type would alter silently.
    @Test(arguments: [0, 0x8E9E_05C5_2164_694D] as [UInt64])
    func `a flipped bit in a record's type is refused or changes nothing`(vote: UInt64) throws {
        var disk = SimulatedDisk()
        var steps: [DiskStep] = []
        let identity = WALMetadata(nodeID: 1, clusterID: 2)
        var writer = WALWriter(creating: identity, segmentBytes: 2048, into: &steps)
        let batches: [(UInt64, UInt64, UInt64)] = [(2, 1, 1), (2, 2, 1), (3, 2, 2), (3, 3, 2)]
        for (term, index, commit) in batches {
            writer.append([Entry(term: term, index: index, data: [7])])
            writer.set(HardState(term: term, vote: vote, commit: commit))
            _ = writer.flush(into: &steps)
        }
        try disk.perform(steps)
        let intact = try #require(try Recovery.open(disk, segmentBytes: 2048))
        let segment = StoredFile.segment(sequence: 0, index: 0)
        var reader = WALSegmentReader(try disk.contents(of: segment), crc: 0)
        while let record = try reader.next() {
            let (offset, type) = (record.offset + 9, record.type.rawValue)
            for bit in 0..<8 {
                try disk.perform(.write(segment, offset: offset, bytes: [type ^ (1 << bit)]))
                guard let log = try? Recovery.open(disk, segmentBytes: 2048) else { continue }
                #expect(log.entries == intact.entries && log.state == intact.state, "\(record)")
            }
            try disk.perform(.write(segment, offset: offset, bytes: [type]))
        }
    }
}
