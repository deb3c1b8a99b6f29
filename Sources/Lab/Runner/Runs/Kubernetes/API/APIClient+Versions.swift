import Basics
package import EtcdAPI
import Foundation
package import Histories
package import LabEvents
package import Workloads

/// Paged lists, and reads at a `resourceVersion`.
extension APIClient {
    private static let pagesMax = 100
    /// The limit grows with each page, so that a list fits into one client timeout.
    private static let pageGrowth = 3
    private static let limitMax = 10_000
    /// Enough lists for some of their tokens to outlive a compaction.
    private static let firstPagesMax = 32
    /// The distances of a requested version from the newest known one.
    private static let ages: [Int64] = [0, 0, 1, 3, 20, 500]

    package func read(
        _ range: RangeRequest,
        with read: APIRead,
        as id: OperationID
    ) async throws(Failure) -> (RangeResponse, APIReadEvent?) {
        let client = self.beginOperation()
        defer { client.endOperation() }
        let epoch = self.revisions.with(\.epoch)
        let isGet = range.rangeEnd.isEmpty
        // After a restore, a cache may legally answer with versions that the store has reused.
        guard epoch == 0 || read.match == .mostRecent else {
            return (try await isGet ? client.get(range.key, epoch) : client.list("", epoch), nil)
        }
        var random = SeededRandom(seed: read.seed)
        let version = self.version(for: read.match, isGet: isGet, &random)
        var event = APIReadEvent(operation: id, match: read.match, requested: version, pages: [])
        if isGet { return (try await client.get(range.key, notOlderThan: version, epoch), event) }
        let pages: [APIObject]
        if let limit = read.pageSize {
            let earlier = read.match == .continuation ? self.revisions.with(\.firstPages) : []
            let first: APIObject
            if earlier.isEmpty {
                event.match = .mostRecent
                first = try await client.firstPage(limit: limit, epoch)
            } else {
                first = earlier[random.below(earlier.count)]
            }
            pages = try await client.pages(from: first, limit: limit, epoch)
        } else {
            var query = "?resourceVersion=\(version)"
            if read.match == .exact { query += "&resourceVersionMatch=Exact" }
            if read.match == .notOlderThan { query += "&resourceVersionMatch=NotOlderThan" }
            pages = [try await client.page(query, namesVersion: version > 0, epoch)]
        }
        event.pages = pages.map(\.revision)
        return (Self.response(ofPages: pages), event)
    }

    private func version(
        for match: APIRead.Match,
        isGet: Bool,
        _ random: inout SeededRandom
    ) -> Int64 {
        guard [.notOlderThan, .exact].contains(match) else { return 0 }
        // A future version exposes a server that does not wait, even if its cache is current.
        let ages = Self.ages + (match == .notOlderThan && !isGet ? [-1, -1] : [])
        return max(1, self.revisions.with(\.newest) &- ages[random.below(ages.count)])
    }

    /// An object that is valid at some revision from `version` on is also valid at the higher of
    /// `version` and its own, so that revision is recorded.
    private func get(
        _ key: [UInt8],
        notOlderThan version: Int64,
        _ epoch: Int
    ) async throws(Failure) -> RangeResponse {
        let path = "\(self.collection)/\(APIObject.name(of: key))?resourceVersion=\(version)"
        if let object = try await self.send(
            "GET",
            path,
            nilFor: [404],
            namesVersion: version > 0,
            epoch: epoch
        ) {
            return Self.response([object.keyValue], at: max(version, object.revision))
        }
        guard version > 0, !self.revisions.mayHaveDeleted(key, after: version) else {
            throw Failure(outcome: .fail, label: APIRefusal.absent.rawValue)
        }
        return Self.response([], at: version)
    }

    /// Starts a list, which any client may later continue again.
    private func firstPage(limit: Int, _ epoch: Int) async throws(Failure) -> APIObject {
        let page = try await self.page("?limit=\(limit)", epoch)
        if page.continueToken != nil {
            self.revisions.with {
                $0.firstPages = ($0.firstPages + [page]).suffix(Self.firstPagesMax)
            }
        }
        return page
    }

    /// Follows the tokens to the end of a list; a page may be short or empty.
    private func pages(
        from first: APIObject,
        limit: Int,
        _ epoch: Int
    ) async throws(Failure) -> [APIObject] {
        var pages = [first]
        var limit = limit
        while let token = pages.last?.continueToken {
            // A repeated object is a violation already, and such a list may never end.
            let names = pages.flatMap { $0.items ?? [] }.map(\.metadata?.name)
            guard Set(names).count == names.count else { break }
            guard pages.count < Self.pagesMax else {
                throw Failure(outcome: .fail, label: "a list of more than \(Self.pagesMax) pages")
            }
            limit = min(limit * Self.pageGrowth, Self.limitMax)
            let escaped =
                token.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? token
            pages.append(
                try await self.page(
                    "?limit=\(limit)&continue=\(escaped)",
                    namesVersion: true,
                    epoch
                )
            )
        }
        return pages
    }
}

extension APIRefusal {
    /// "API Concepts" gives the message that tells a future version from any other timeout.
    init?(status: Int, message: String) {
        switch status {
        case 410: self = .expired
        case 504 where message.contains("Too large resource version"): self = .future
        default: return nil
        }
    }
}
