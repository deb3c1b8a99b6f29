import HTTP
import NIOHTTP1
import ReplicaCore
import V2

/// `/v2/keys`.
extension V2Exchange {
    func serveKey(_ key: [UInt8]) {
        guard self.allows(.HEAD, .GET, .PUT, .POST, .DELETE) else { return }
        self.introduce()
        let asked: V2KeyRequest
        do throws(V2Error) {
            let form = try V2Form([
                self.hasForm ? self.body : [], Array(self.request.queryText.utf8),
            ])
            asked = try V2KeyRequest(self.request.method, key: key, form, at: V2Service.wallTime)
        } catch {
            return self.send(V2Answer(error))
        }
        // etcd puts a read with `quorum` into the log.
        let isQuorum = if case .read(let isQuorum) = asked.wish { isQuorum } else { false }
        self.admit(asked.access, isQuorum: isQuorum) { self.serve(asked) }
    }

    /// What the Content-Type says before its parameters.
    var mediaType: String {
        let written = self.request.headers.first(name: "Content-Type") ?? ""
        return written.prefix { $0 != ";" && $0 != " " }.lowercased()
    }

    private var hasForm: Bool {
        (self.request.method == .PUT || self.request.method == .POST)
            && self.mediaType == "application/x-www-form-urlencoded"
    }

    private func serve(_ asked: V2KeyRequest) {
        switch asked.wish {
        case .write(let command):
            self.write(command) { result in
                switch result {
                case .success(let answer): self.send(answer)
                case .failure(let error): self.send(V2Answer(V2Error(error)))
                }
            }
        case .read: self.member.v2.read(asked.path, isRecursive: asked.isRecursive, for: self)
        case .watch(let since, let isStream):
            let watch = V2Watch(asked.path, isRecursive: asked.isRecursive, since: since)
            self.member.v2.begin(watch, isStream: isStream, for: self)
        }
    }
}
