import Glibc
import LabPlatform
import Platform
import StorePlatform
import Synchronization
import TestSupport
import Testing

@Suite struct `Notifications` {
    @Test func `A datagram is read assignment by assignment`() {
        let text = "READY=1\nSTATUS=leader n2 = term 7\nMAINPID=12\nX_OTHER=1\nnonsense"
        let notification = Notification(parsing: text, sender: 9)
        #expect(notification.isReady)
        #expect(notification.status == "leader n2 = term 7")
        #expect(notification.mainPID == 12)
        #expect(notification.sender == 9)
        #expect(!Notification(parsing: "READY=0", sender: 9).isReady)
    }

    // One after the other: the variable belongs to the whole process.
    @Test(.serialized, arguments: [true, false])
    func `What a service says through libsystemd arrives with its pid`(named: Bool) async throws {
        let directory = try TemporaryDirectory()
        let address = named ? "\(directory.path)/notify" : "@tern-test-\(getpid())"
        let received = Mutex<[Notification]>([])
        let socket = try NotifySocket(address: address) { notification in
            received.withLock { $0.append(notification) }
        }
        // This very process plays the service: the variable is read at each call.
        setenv("NOTIFY_SOCKET", socket.address, 1)
        #expect(try ServiceManager.notify(["READY=1", "STATUS=fine"]))
        unsetenv("NOTIFY_SOCKET")
        #expect(try await eventually { received.withLock { $0.count } == 1 })
        let notification = try #require(received.withLock { $0.first })
        #expect(notification.isReady && notification.status == "fine")
        #expect(notification.sender == getpid())
        socket.close()
        #expect(try ServiceManager.notify(["READY=1"]) == false)
        #expect(!Files.exists("\(directory.path)/notify"))
    }

    @Test func `A path too long for a socket is refused with its name`() {
        let address = "/tmp/" + String(repeating: "x", count: 120)
        #expect {
            try NotifySocket(address: address) { _ in }
        } throws: { error in
            "\(error)" == "binding \(address): File name too long"
        }
    }
}
