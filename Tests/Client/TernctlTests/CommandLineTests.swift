import TestSupport
import Testing

@Suite struct `The command line of ternctl` {
    @Test(arguments: ["ternctl", "ternctl --api-version 2", "etcdutl"])
    func `has a help of 80 columns with an example that it can read, for each command`(
        program: String
    ) async throws {
        let session = try Session()
        var (waiting, count) = ([""], 0)
        while let name = waiting.popLast() {
            let help = try await session.output(of: "\(program) \(name) --help")
            #expect(help.split(separator: "\n").filter { $0.count > 80 } == [], "\(name)")
            let examples = help.matches(of: /\nExample:\n  (.*)\n/).map(\.1)
            #expect(examples.count == 1 && examples[0].contains(name), "\(name): \(examples)")
            // With --help its options are read, and nothing is done.
            let asked = examples.joined().replacing(/^\w+/) { "\($0.0) --help" }
            #expect(try await session.output(of: asked).contains("\nUsage:\n"), "\(asked)")
            let listed = help.firstMatch(of: /(?s)\nCommands:(.*?)\n\n/)?.1 ?? ""
            waiting += listed.matches(of: /\n  ([a-z-]+)/).map {
                name.isEmpty ? "\($0.1)" : "\(name) \($0.1)"
            }
            count += 1
        }
        #expect(count > 3)
    }

    @Test func `says in one sentence what is wrong with it`() async throws {
        try await Session(endpoints: ["127.0.0.1:1"]).expect(
            #"""
            $ ternctl gte a
            Error: unknown command "gte" for "ternctl"; did you mean "get"?
            [1]
            $ ternctl delete a
            Error: unknown command "delete" for "ternctl"; did you mean "del"?
            [1]
            $ ternctl member lsit
            Error: unknown command "lsit" for "ternctl member"; did you mean "list"?
            [1]
            $ ternctl get a --prefxi
            Error: unknown flag: --prefxi; did you mean "--prefix"?
            [1]
            $ ternctl get a –prefix
            Error: –prefix begins with a typographic dash; type --prefix
            [1]
            $ ternctl get a --command-timeout 5
            Error: invalid argument "5" for "--command-timeout" flag: expected a duration with a unit, such as 5s
            [1]
            $ ternctl put a two words
            Error: put command needs 1 argument and input from stdin or 2 arguments
            [128]
            $ ternctl get a --cert c.crt
            Error: --cert and --key must be used together
            [128]
            $ ternctl put a b --command-timeout 2s
            Error: context deadline exceeded: connecting to 127.0.0.1:1: connection refused
            [1]
            $ ETCDCTL_API=3 ternctl set a b
            Error: set is a command of API v2, but ETCDCTL_API=3 selects v3: set ETCDCTL_API=2
            [1]
            $ ternctl --api-version=2 lease list
            Error: lease list is a command of API v3, but --api-version=2 selects v2: set ETCDCTL_API=3
            [1]
            $ ternctl get a --quorum
            Error: unknown flag: --quorum; it is available in API v2: set ETCDCTL_API=2
            [1]
            $ ternctl -w json set k v
            Error: unknown shorthand flag: 'w' in -w; use -o json
            [1]
            $ ternctl get a -o json
            Error: unknown shorthand flag: 'o' in -o; use -w json
            [1]
            $ ternctl put a -5
            Error: unknown shorthand flag: '5' in -5; put -- before a key or value that starts with a dash
            [1]
            $ ETCDCTL_API=4 ternctl get a
            Error: unsupported API version: ETCDCTL_API=4 is neither 2 nor 3
            [1]
            """#
        )
    }

    @Test func `is completed by bash`() async throws {
        try await Session().expect(
            #"""
            $ eval "$(etcdctl completion bash)"
            $ offer() { COMP_WORDS=(etcdctl "$@"); COMP_CWORD=$#; _etcdctl; echo "${COMPREPLY[*]}"; }
            $ offer m
            make-mirror member move-leader mk mkdir
            $ offer lease ''
            grant keep-alive list revoke timetolive
            $ offer get a --keys
            --keys-only
            $ offer get a -w t
            table text-json
            """#
        )
    }
}
