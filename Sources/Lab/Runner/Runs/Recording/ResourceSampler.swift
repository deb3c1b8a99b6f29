import LabEvents
import Launchers
import Clusters
import Experiments
import Basics
import ClusterModel
import LabPlatform
import HTTP
import NIOCore
import NIOPosix
import Supervision

/// Records each member's use of resources from its status and its metrics, and prints the progress of operations.
struct ResourceSampler {
    /// The metrics of one process at one time.
    private struct Reading {
        let time: Int64
        let pid: Int32?
        let text: ArraySlice<UInt8>

        subscript(name: String) -> Double? {
            guard let line = self.text.firstIndex(ofText: "\n\(name) ") else { return nil }
            let value = self.text[line...].dropFirst(name.utf8.count + 2).prefix { $0 != 10 }
            return Double(String(decoding: value, as: UTF8.self))
        }

        func increase(of name: String, since earlier: Reading?) -> Double? {
            guard earlier?.pid == self.pid, let old = earlier?[name], let new = self[name],
                new >= old
            else { return nil }
            return new - old
        }
    }

    let supervision: RunSupervision

    /// Runs until it is cancelled; a long run gets about a thousand samples of each member.
    func run() async {
        let session = self.supervision.session
        var readings: [String: Reading] = [:]
        var shown: String?
        repeat {
            guard let status = try? await self.supervision.client.status() else { continue }
            if let progress = status.progress, progress != shown {
                session.printer.say("  \(progress)")
            }
            shown = status.progress
            for member in status.members {
                guard let observation = member.observation, observation.isReachable,
                    status.hasEtcdAPI
                else {
                    continue
                }
                let reading = await self.read(member)
                var sample = Self.sample(
                    of: observation.member,
                    reading,
                    after: readings[observation.member]
                )
                sample.database = observation.databaseBytes > 0 ? observation.databaseBytes : nil
                sample.alarms = observation.alarms ?? []
                readings[observation.member] = reading
                session.recorder.record(sample)
            }
        } while (try? await Task.sleep(
            for: .nanoseconds(max(2_000_000_000, session.experiment.duration / 1_000))
        )) != nil
    }

    private func read(_ status: MemberStatus) async -> Reading {
        let access = self.supervision.roster.access
        var body: [UInt8]?
        if let member = access.cluster[status.process.member] {
            body = try? await HTTPClient.get(
                member.directClientURL,
                path: "/metrics",
                tls: access.tls(of: member, at: .client),
                timeout: .milliseconds(500),
                on: MultiThreadedEventLoopGroup.singleton.any()
            ).get().body
        }
        return Reading(
            time: self.supervision.session.recorder.clock.now,
            pid: status.process.pid,
            text: ArraySlice(body ?? [])
        )
    }

    private static func sample(
        of member: String,
        _ reading: Reading,
        after earlier: Reading?
    ) -> SampleEvent {
        func whole(_ value: Double) -> Int64? { Int64(exactly: value.rounded()) }
        var sample = SampleEvent(member: member)
        sample.memory = reading["process_resident_memory_bytes"].flatMap(whole)
        if let earlier,
            let seconds = reading.increase(of: "process_cpu_seconds_total", since: earlier)
        {
            sample.cpu = whole(seconds * 1e12 / Double(reading.time - earlier.time))
        }
        let sync = "etcd_disk_wal_fsync_duration_seconds"
        if let seconds = reading.increase(of: "\(sync)_sum", since: earlier),
            let count = reading.increase(of: "\(sync)_count", since: earlier), count > 0
        {
            sample.sync = whole(seconds * 1e9 / count)
        }
        return sample
    }
}
