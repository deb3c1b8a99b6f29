import Histories

/// Counts the acknowledged appends that have later reads, all of which miss them.
///
/// It visits one key after another, so arrays by symbol replace a dictionary of all elements.
struct MissingAppends {
    private struct Link {
        let operation: Int32
        let step: Int32
        /// The element of an append; nil for a read.
        let element: Symbol?
        /// The position of the previous link of the same key, or -1.
        let previous: Int32
    }

    private(set) var count = 0

    /// The operations must be in order of their calls.
    init(of history: History) {
        var links: [Link] = []
        var lastLinks = [Int32](repeating: -1, count: history.symbols.count)
        for (id, operation) in history.operations.enumerated() where operation.outcome == .ok {
            let steps = history.valueSteps(of: operation)
            for index in steps.indices {
                let key = Int(steps[index].key.index)
                links.append(
                    Link(
                        operation: Int32(id),
                        step: Int32(index),
                        element: steps[index].value,
                        previous: lastLinks[key]
                    )
                )
                lastLinks[key] = Int32(links.count - 1)
            }
        }
        // For each element, the call of the key's last read that returned it.
        var sightings = Array(repeating: (key: -1, call: Int64.min), count: lastLinks.count)
        for key in lastLinks.indices {
            var lastRead = Int64.min
            var position = lastLinks[key]
            while position >= 0 {
                let link = links[Int(position)]
                position = link.previous
                let operation = history.operations[Int(link.operation)]
                if let element = link.element {
                    let sighting = sightings[Int(element.index)]
                    let isReadLater = sighting.key == key && operation.ret < sighting.call
                    if operation.ret < lastRead, !isReadLater { self.count += 1 }
                    continue
                }
                lastRead = max(lastRead, operation.call)
                for element in history.values(ofStep: Int(link.step))
                where sightings[Int(element.index)].key != key {
                    sightings[Int(element.index)] = (key, operation.call)
                }
            }
        }
    }
}
