import LabPlatform
import Platform
import TestSupport
import Testing

@Suite struct `File locks` {
    @Test func `A lock has one holder, and is free again when that one lets go`() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/lock"
        do {
            let lock = try FileLock.take(path)
            try #require(lock != nil)
            #expect(try FileLock.take(path) == nil)
            withExtendedLifetime(lock) {}
        }
        #expect(try FileLock.take(path) != nil)
    }

    @Test func `A shared lock is held by whoever inherited it`() async throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/lock"
        var heir = ProcessPlan("/bin/sleep", ["60"])
        var lock = try FileLock.take(path)
        heir.inherited = [try #require(lock?.share())]
        let child = try await ChildProcess.start(heir)
        lock = nil
        #expect(try FileLock.take(path) == nil)
        child.signal(9)
        _ = await child.wait()
        #expect(try await eventually { try FileLock.take(path) != nil })
    }
}
