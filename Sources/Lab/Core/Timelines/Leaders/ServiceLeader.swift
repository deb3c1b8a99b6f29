import Histories

/// The times without a leader in one service.
package struct ServiceLeader: Sendable {
    /// Empty for a store with etcd's API.
    package let service: String
    /// Whether it is the service that gets the requests.
    package let isFirst: Bool
    /// Whether any of its members was ever seen to lead.
    package let isObserved: Bool
    /// The times in which there may have been no leader, ascending; limits apply to these.
    package let possibleVacancies: [Election]
    /// Those after which the old leader did not simply return.
    package let elections: [Election]
    /// The number of claims between an old leader and the next, each of which may have ended an election.
    package let interimClaims: Int
    /// The greatest error of an election's length apart from unknown time, in nanoseconds.
    package let resolution: Int64

    init(
        _ service: String,
        isFirst: Bool = false,
        isObserved: Bool = true,
        vacancies: [Election],
        resolution: Int64
    ) {
        self.service = service
        self.isFirst = isFirst
        self.isObserved = isObserved
        // Without an election, a time below the resolution is no evidence that the leader was lost.
        self.possibleVacancies = vacancies.filter { !$0.isSameTerm || $0.counted.length > $0.error }
        self.elections = vacancies.filter { !$0.isSameTerm }
        self.interimClaims = vacancies.map(\.interimClaims).reduce(0, +)
        self.resolution = resolution
    }
}

extension RunAnalysis {
    /// The leaders of the services with these names; without names, those of the first and all that had one.
    package func leaders(ofServices names: [String]?) -> [ServiceLeader] {
        let known = [self.firstService] + self.furtherServices
        guard let names else { return known }
        return names.map { name in
            known.first { $0.service == name }
                ?? ServiceLeader(
                    name,
                    isObserved: false,
                    vacancies: [],
                    resolution: RoleClaims.resolution
                )
        }
    }
}
