package import Faults
import Histories
import LabEvents

/// When each instance of the user's programs had a process, and when it could work.
struct InstanceTimes: Sendable {
    /// The time of each process, ascending.
    private var processes: [String: [Range<Int64>]] = [:]
    /// The times of the faults that kept an instance from leading, merged.
    private var outages: [String: [Range<Int64>]] = [:]

    init(_ events: [ProgramEvent], faults: [FaultRecord]) {
        let whole = History.times.lowerBound..<History.times.upperBound
        for event in events {
            var lives =
                self.processes.removeValue(forKey: event.instance)
                ?? (event.kind == .started ? [] : [whole])
            if event.kind == .started || event.endsProcess, let last = lives.last,
                last.upperBound == whole.upperBound
            {
                lives[lives.count - 1] = last.lowerBound..<max(last.lowerBound, event.time)
            }
            if event.kind == .started {
                lives.append(min(event.time, whole.upperBound)..<whole.upperBound)
            }
            self.processes[event.instance] = lives
        }
        for fault in faults where fault.fault.disablesInstances {
            let end = max(fault.requestedStart, fault.requestedEnd ?? whole.upperBound)
            for name in fault.hit {
                self.outages[name, default: []].append(fault.requestedStart..<end)
            }
        }
        self.outages = self.outages.mapValues(\.merged)
    }

    /// The life of the last process of an instance that began by this time.
    func process(of instance: String, at time: Int64) -> Range<Int64>? {
        let lives = self.processes[instance] ?? []
        return lives[..<lives.countInFront { $0.lowerBound <= time }].last
    }

    /// The start of the first process of an instance after this time.
    func start(of instance: String, after time: Int64) -> Int64? {
        let lives = self.processes[instance] ?? []
        return lives[lives.countInFront { $0.lowerBound <= time }...].first?.lowerBound
    }

    /// The parts of a period in which an instance was running, and neither frozen nor cut off.
    func working(_ instance: String, during time: Range<Int64>) -> [Range<Int64>] {
        self.processes[instance, default: []].parts(of: time)
            .flatMap(self.outages[instance, default: []].gaps)
    }

    /// The parts of a period in which no instance of these programs could work.
    func idle(_ programs: Set<String>, during time: Range<Int64>) -> [Range<Int64>] {
        self.processes.keys.filter { programs.contains(ProgramTimeline.program(of: $0)) }
            .flatMap { self.working($0, during: time) }.merged.gaps(in: time)
    }
}

extension Fault {
    /// Whether an instance that it hits cannot go on leading.
    package var disablesInstances: Bool {
        if case .around = self.link?.topology { true } else { self.process != nil }
    }
}
