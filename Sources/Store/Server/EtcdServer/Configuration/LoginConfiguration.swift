import Basics
import Platform
import StoreBasics
import StorePlatform

/// How users log in: `--auth-token`, `--auth-token-ttl` and `--bcrypt-cost`.
package struct LoginConfiguration: Sendable, Equatable {
    package enum Tokens: Sendable, Equatable {
        /// Nobody logs in by password.
        case none
        case simple
        case signed(Signing)
    }

    package struct Signing: Sendable, Equatable {
        package var method: String
        /// Paths; empty for none.
        package var privateKey: String
        package var publicKey: String
        /// In nanoseconds.
        package var life: Int64
    }

    package var tokens: Tokens
    /// Nanoseconds that a simple token lives after it was last used.
    package var simpleLife: Int64
    package var bcryptCost: Int

    init(_ values: FlagValues) throws(ProgramError) {
        let seconds = min(values.integer("auth-token-ttl"), Int(Int32.max))
        self.simpleLife = Int64(seconds > 0 ? seconds : 300) * 1_000_000_000
        // As in etcd, a cost that bcrypt has not stands for the default.
        let cost = values.integer("bcrypt-cost")
        self.bcryptCost = Bcrypt.costs.contains(cost) ? cost : 10
        let words = values["auth-token"].split(separator: ",", omittingEmptySubsequences: false)
        var options: [Substring: String] = [:]
        for word in words.dropFirst() {
            let sides = word.split(separator: "=", omittingEmptySubsequences: false)
            guard sides.count == 2, options.updateValue(String(sides[1]), forKey: sides[0]) == nil
            else {
                throw Self.refusal(
                    "option \(GoValue.quoted(String(word))) is repeated or is not NAME=VALUE"
                )
            }
        }
        switch words[0] {
        case "": self.tokens = .none
        case "simple": self.tokens = .simple
        case "jwt": self.tokens = .signed(try Self.signing(options))
        default: throw Self.refusal("\(GoValue.quoted(String(words[0]))) is neither simple nor jwt")
        }
    }

    private static func signing(_ options: [Substring: String]) throws(ProgramError) -> Signing {
        let ttl = options["ttl"].flatMap { $0.isEmpty ? nil : $0 } ?? "5m"
        guard let life = GoValue.nanoseconds(ttl) else {
            throw Self.refusal("ttl \(GoValue.quoted(ttl)) is not a duration such as 5m")
        }
        return Signing(
            method: options["sign-method"] ?? "",
            privateKey: options["priv-key"] ?? "",
            publicKey: options["pub-key"] ?? "",
            life: life
        )
    }

    static func refusal(_ why: String) -> ProgramError { ProgramError("--auth-token: \(why)") }
}
