import Basics
import EtcdAPI
import EtcdClient

extension Command {
    static let lease = Command(
        name: "lease",
        summary: "Grant, renew, inspect and revoke leases",
        example: "lease grant 60",
        commands: [Lease.grant, Lease.keepAlive, Lease.list, Lease.revoke, Lease.timeToLive]
    )
}

private enum Lease {
    static let once = Option("once", .boolean, "Renew the lease once and exit.")
    static let keys = Option("keys", .boolean, "Also print the attached keys.")

    static let grant = Command(
        name: "grant",
        operands: "SECONDS",
        summary: "Grant a lease",
        example: "lease grant 60"
    ) { invocation in
        let word = try invocation.one("lease grant command needs TTL argument")
        let request = LeaseGrantRequest(
            ttl: try Spelling.number(word) { .usage("bad TTL (\($0))") }
        )
        let (client, printer) = try await invocation.connect()
        let response = try await Failure.with(during: "failed to grant lease") {
            try await client.leaseGrant(request)
        }
        let sentence = "granted with TTL(\(response.ttl)s)"
        try printer.show(
            answer(response.header, response.id, response.ttl, sentence, error: response.error)
        )
    }

    static let revoke = Command(
        name: "revoke",
        operands: "ID",
        summary: "Revoke a lease and delete its keys",
        example: "lease revoke 694d77aa9e38260f"
    ) { invocation in
        let id = try id(invocation, "lease revoke command needs 1 argument")
        let (client, printer) = try await invocation.connect()
        let response = try await Failure.with(during: "failed to revoke lease") {
            try await client.leaseRevoke(LeaseRevokeRequest(id: id))
        }
        let sentence = "lease \(Spelling.lease(id)) revoked"
        var answer = Answer(
            response,
            .leaseRevokeResponse,
            saying: sentence,
            header: response.header
        )
        answer.protobuf = nil
        try printer.show(answer)
    }

    static let keepAlive = Command(
        name: "keep-alive",
        operands: "ID",
        summary: "Keep a lease alive until interrupted",
        example: "lease keep-alive 694d77aa9e38260f",
        options: [once]
    ) { invocation in
        let id = try id(invocation, "lease keep-alive command needs lease ID as argument")
        let (client, printer) = try await invocation.connect()
        let show: @Sendable (LeaseKeepAliveResponse) -> Void = {
            do {
                try printer.show(answer($0.header, $0.id, $0.ttl, "keepalived with TTL(\($0.ttl))"))
            } catch {
                Failure(error).end()
            }
        }
        if invocation.isOn(once) {
            return try await Failure.with(.badConnection) {
                let response = try await client.leaseKeepAlive(LeaseKeepAliveRequest(id: id))
                guard response.ttl > 0 else { throw EtcdError.leaseNotFound }
                show(response)
            }
        }
        do throws(EtcdClientError) {
            try await client.keepAlive(id, onRenewal: show)
        } catch {
            guard error.etcdError == .leaseNotFound else { throw Failure(error, .badConnection) }
            if printer.form == .simple {
                Console.print("lease \(Spelling.lease(id)) expired or revoked.")
            }
        }
    }

    static let timeToLive = Command(
        name: "timetolive",
        operands: "ID",
        summary: "Print a lease's remaining TTL",
        example: "lease timetolive 694d77aa9e38260f --keys",
        options: [keys]
    ) { invocation in
        let id = try id(invocation, "lease timetolive command needs lease ID as argument")
        let request = LeaseTimeToLiveRequest(id: id, keys: invocation.isOn(keys))
        let (client, printer) = try await invocation.connect()
        let response = try await Failure.with(.badConnection) {
            try await client.leaseTimeToLive(request)
        }
        try printer.show(answer(response, withKeys: request.keys))
    }

    static let list = Command(name: "list", summary: "List all leases", example: "lease list") {
        let (client, printer) = try await $0.connect()
        let response = try await Failure.with(.badConnection) { try await client.leaseLeases() }
        let answer = Answer {
            $0.add("found \(response.leases.count) leases")
            for lease in response.leases { $0.add(Spelling.lease(lease.id)) }
        } fields: {
            $0.fields(response.header)
            for lease in response.leases { $0.field("ID", lease: lease.id) }
        } json: {
            $0.object {
                $0.members(of: response.header)
                $0.array("leases", of: response.leases) { list, lease in
                    list.object { $0.member("id", lease.id) }
                }
            }
        } protobuf: {
            protobuf(of: response.header)
        }
        try printer.show(answer)
    }

    private static func id(_ invocation: Invocation, _ complaint: String) throws(Failure) -> Int64 {
        try Spelling.id(invocation.one(complaint), of: "lease ID arg")
    }

    /// Of the answers about leases etcdctl writes the header alone, and of a revocation nothing.
    private static func protobuf(of header: ResponseHeader?) -> [UInt8] { header?.encode() ?? [] }

    /// A grant or a renewal.
    private static func answer(
        _ header: ResponseHeader?,
        _ id: Int64,
        _ ttl: Int64,
        _ sentence: String,
        error: String? = nil
    ) -> Answer {
        Answer {
            $0.add("lease \(Spelling.lease(id)) \(sentence)")
        } fields: {
            $0.fields(header)
            $0.field("ID", lease: id)
            $0.field("TTL", ttl)
        } json: {
            $0.object {
                $0.members(of: header)
                $0.member("ID", id)
                $0.member("TTL", ttl)
                if let error { $0.member("Error", error) }
            }
        } protobuf: {
            self.protobuf(of: header)
        }
    }

    private static func answer(_ response: LeaseTimeToLiveResponse, withKeys: Bool) -> Answer {
        Answer { lines in
            let name = "lease \(Spelling.lease(response.id))"
            guard response.grantedTTL != 0 || response.ttl != -1 else {
                return lines.add("\(name) already expired")
            }
            let times =
                "\(name) granted with TTL(\(response.grantedTTL)s), remaining(\(response.ttl)s)"
            guard withKeys else { return lines.add(times) }
            let keys = Array(response.keys.joined(separator: [0x20]))
            lines.add(bytes: "\(times), attached keys([".utf8 + keys + "])".utf8)
        } fields: {
            $0.fields(response.header)
            $0.field("ID", lease: response.id)
            $0.field("TTL", response.ttl)
            $0.field("GrantedTTL", response.grantedTTL)
            for key in response.keys { $0.field("Key", quoting: key) }
        } json: {
            $0.object {
                $0.members(of: response.header)
                $0.member("id", response.id)
                $0.member("ttl", response.ttl)
                $0.member("granted-ttl", response.grantedTTL)
                if response.keys.isEmpty { return $0.null("keys") }
                $0.array("keys", of: response.keys) { $0.stored($1) }
            }
        } protobuf: {
            self.protobuf(of: response.header)
        }
    }
}
