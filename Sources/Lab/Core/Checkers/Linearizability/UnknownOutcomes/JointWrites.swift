import Histories

/// The requests of unknown outcome that write several keys at once.
///
/// A gap that one of them made belongs to all of its keys: two keys that both need it are no
/// contradiction.
struct JointWrites: Sendable {
    private struct Request: Sendable {
        var call: Int64
        /// Positions among the supplies, in order.
        var keys: [Int32]
    }

    private var requests: [Request] = []
    /// The requests that write each key, in order of call.
    private var ofKey: [[Int32]]
    private var isSpent: [Bool] = []

    /// Finds them among requests in order of call; `supplies` are those of the keys.
    init(
        _ operations: [Int32],
        _ supplies: [KeySupply],
        of history: History,
        _ keySpace: KeySpace
    ) {
        self.ofKey = Array(repeating: [], count: supplies.count)
        var places: [Int: Int32] = [:]
        for (place, supply) in supplies.enumerated() { places[supply.rank] = Int32(place) }
        for id in operations {
            let operation = history.operations[Int(id)]
            var keys: [Int32] = []
            for position in operation.success {
                guard case .put(let key, _, _, _) = history.steps[position],
                    let place = places[keySpace.rank(key)], !keys.contains(place)
                else { continue }
                keys.append(place)
            }
            guard keys.count > 1 else { continue }
            for key in keys { self.ofKey[Int(key)].append(Int32(self.requests.count)) }
            self.requests.append(Request(call: operation.call, keys: keys.sorted()))
        }
        self.isSpent = Array(repeating: false, count: self.requests.count)
    }

    /// Whether any writes a key.
    func contains(_ key: Int32) -> Bool { !self.ofKey[Int(key)].isEmpty }

    /// A request that was called by `latest`, writes a key and all `others`, and is not spent; the
    /// `present` one if that does, too.
    func request(for key: Int32, with others: [Int32], by latest: Int64, present: Int32) -> Int32? {
        if present >= 0, self.requests[Int(present)].keys.contains(key) { return present }
        return self.ofKey[Int(key)].first { number in
            let request = self.requests[Int(number)]
            return !self.isSpent[Int(number)] && request.call <= latest
                && others.allSatisfy { request.keys.contains($0) }
        }
    }

    mutating func spend(_ request: Int32) { self.isSpent[Int(request)] = true }

    mutating func release(_ request: Int32) { self.isSpent[Int(request)] = false }
}
