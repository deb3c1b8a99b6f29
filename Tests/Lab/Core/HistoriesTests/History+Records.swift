import Histories

extension History {
    /// The lines that the writer puts between the header and the closing event.
    var writtenRecords: [Substring] {
        var writer = HistoryWriter()
        writer.write(self)
        let lines = String(decoding: writer.buffer, as: UTF8.self).split(separator: "\n")
        return Array(lines.dropFirst().dropLast())
    }
}

extension String {
    /// The lines after the header of a history without a closing event.
    var records: [Substring] { Array(self.split(separator: "\n").dropFirst()) }
}
