import Launchers
import ClusterModel
import Disks
import Faults
import Platform
import Tracing

/// Finds crash points in one process.
struct CrashPointFinder: Sendable {
    /// A point that the process has.
    struct Found: Sendable {
        let point: CrashPoint
        /// Whether a thread that is held there keeps Go's garbage collector waiting.
        var blocksRuntime = false
        /// Starts to wait for the point.
        let arm: @Sendable () -> any ThreadTrap
    }

    private let fault: Fault
    private let member: String
    private let process: TracedProcess
    private let disk: MemberDisk?
    private let functions: (any FunctionTable)?

    /// The candidates of a point that work on a member; at least one.
    ///
    /// - Throws: `ChaosError` with the obstacle if none does.
    @concurrent
    static func find(
        _ point: CrashPoint,
        of fault: Fault,
        in member: String,
        units: any UnitControl
    ) async throws -> [Found] {
        guard let launcher = await units.launcher(of: member),
            let process = await launcher.tracedProcess(of: member)
        else {
            throw FaultNotReady("\(fault): \(member) has no process")
        }
        let finder = CrashPointFinder(
            fault: fault,
            member: member,
            process: process,
            disk: await launcher.disk(of: member),
            functions: point.fileCall == nil
                ? try await Self.onOwnThread { try process.functions() } : nil
        )
        if point.isAnyFunction {
            return try await Self.onOwnThread { try finder.likelyFunctions() }
        }
        let results = point.candidates.map { point in Result { try finder.find(point) } }
        let found = results.compactMap { try? $0.get() }
        // The last point of a group is a file call, whose obstacle the user can remove.
        return found.isEmpty ? try results.suffix(1).map { try $0.get() } : found
    }

    /// Reading a program takes up to seconds, in which a thread of the shared pool would serve no task.
    private static func onOwnThread<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            DetachedThread.start { continuation.resume(with: Result { try work() }) }
        }
    }

    private func likelyFunctions() throws -> [Found] {
        let table = try self.table()
        // Its memory cannot be read once it has ended.
        let functions = ((try? self.process.likelyFunctions(in: table)) ?? [])
            .filter { !FunctionChoice.isOfRuntime($0.name) }
        guard !functions.isEmpty else {
            throw self.refusal("\(self.member) was seen to execute no function of its own")
        }
        return functions.map { self.breakpoint(.function($0.name), at: $0.address, count: 1) }
    }

    private func breakpoint(_ point: CrashPoint, at address: Int, count: Int) -> Found {
        // A kill or a pause stops the process soon anyway.
        let isGo = self.functions is GoFunctions
        let yields =
            isGo && self.fault.has(.actsOnlyAtPoint) && self.process.isPreemptible(at: address)
        return Found(point: point, blocksRuntime: isGo && !yields) { [process] in
            Breakpoint(in: process, at: address, count: count, yields: yields)
        }
    }

    private func find(_ point: CrashPoint) throws -> Found {
        switch point {
        case .function(let name, let count):
            return self.breakpoint(point, at: try self.address(of: name), count: count)
        case .file(let call, let pattern, let count):
            guard let disk = self.disk, disk.interception == .writes || call == .sync else {
                throw ChaosError.notIntercepted(self.fault)
            }
            return Found(point: point) {
                disk.arm(FileCallTrap(call, pattern: pattern, count: count))
            }
        case .group: preconditionFailure("\(point) is not a single point")
        }
    }

    private func table() throws -> any FunctionTable {
        if let obstacle = TracedProcess.breakpointObstacle { throw self.refusal(obstacle) }
        guard let functions = self.functions else {
            throw self.refusal(
                "the program of \(self.member) has neither symbols nor a function table of Go 1.16 or newer; use a file call such as sync:*.wal"
            )
        }
        return functions
    }

    private func address(of name: String) throws -> Int {
        let table = try self.table()
        let matches = table.matching(name)
        guard let match = matches.first else {
            throw self.refusal("the program of \(self.member) \(table.absence(of: name))")
        }
        guard matches.count == 1 else {
            throw self.refusal(
                "the name is ambiguous: it matches \(match.name) and \(matches[1].name)"
            )
        }
        return match.address
    }

    private func refusal(_ reason: String) -> ChaosError {
        // A search tries `call:*` to learn whether the program has functions.
        let isTrial = self.fault.crashPoint?.isAnyFunction == true
        return ChaosError(isTrial ? .inapplicable : .unusable, "\(self.fault)", reason)
    }
}
