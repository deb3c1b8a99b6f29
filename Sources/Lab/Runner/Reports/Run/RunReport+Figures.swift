import Assessments
import Documents
import Faults
import Histories
import LabEvents
import Results
import ResultText
import TerminalText
import Timelines
import Verdicts

extension RunReport {
    /// The most outages without a fault that a table lists.
    private static let outagesShown = 5

    /// The tables that follow the table of faults.
    var figureSections: [Section?] {
        let elections = self.times.electionsOutsideSteps
        return [
            self.takeovers, self.table(of: elections), self.otherOutages(beside: elections),
            self.failures, self.components,
        ]
    }

    private func table(of elections: [ElectionTime]) -> Section? {
        let words = self.timeWords
        let rows = elections.map { election in
            let leader = words.leader(after: election).map {
                "\(words.length(of: election)) (\($0))"
            }
            let outages = [
                words.parts(of: election.writeOutage, .write),
                words.parts(of: election.readOutage, .read),
            ]
            return [
                self.start(of: election.period.time), election.oldLeader, leader ?? "none observed",
            ] + outages.map { $0.joined(separator: "; ") }
        }
        return Section(
            "elections",
            self.faults.isEmpty ? "Elections" : "Other elections",
            lead:
                "No step on the cluster was active or recovering at the start of these elections. Each is timed from the end of the old leader's service.",
            .table(
                Table(
                    ["Time", "Old leader", "New leader", "Write outage", "Read outage"],
                    texts: rows
                )
            )
        )
    }

    private func otherOutages(beside elections: [ElectionTime]) -> Section? {
        let leaderless = elections.map(\.period.time).merged
        let all = TimeWords.kinds.flatMap { kind in
            self.times[kind].outages
                .filter { $0.period.step == nil && leaderless.parts(of: $0.period.time).isEmpty }
                .map { (kind: kind, outage: $0, time: $0.period.time) }
        }
        var rows = all.sorted { $0.time.count > $1.time.count }.prefix(Self.outagesShown).map {
            [
                "no \($0.kind == .write ? "writes" : "reads") from \(self.start(of: $0.time))",
                self.timeWords.parts(of: $0.outage, $0.kind).joined(separator: "; "),
            ]
        }
        if all.count > rows.count {
            rows.append(["\(Figures.count(all.count - rows.count)) shorter ones", ""])
        }
        return Section(
            "other-outages",
            "Other outages",
            lead:
                "No step on the cluster was active or recovering at the start of these outages, and no election overlaps them. The longest is first.",
            .table(Table(["Other outage", "Length"], texts: rows))
        )
    }

    /// Completes "Failed requests are those".
    var applicationText: String {
        self.history.subject.hasEtcdRetries
            ? "estimated for an application with all endpoints" : "of the workload"
    }

    var failures: Section? {
        let whole = self.evaluation.analysis.failedRequests
        let isBalanced = self.evaluation.analysis.setup.isBalanced
        let members = isBalanced ? [] : whole.members.keys.filter { !$0.isEmpty }.sorted()
        let isAPI = self.evaluation.analysis.isLoadOnAPI
        var periods = [("in the whole load", whole)]
        for row in self.clusterOutages {
            let others = row.sharesFailures ? ", \(TimeWords.withAnotherFault)" : ""
            periods.append(
                ("during \(self.faults[row.fault].shortTitle)\(others)", row.failedRequests)
            )
            if isAPI, let late = row.lateFailedRequests {
                periods.append(("… after its first 5 s", late))
            }
        }
        let application =
            self.history.subject.hasEtcdRetries
            ? "The application's share is an estimate for a client with all endpoints, which skips those whose connection is down."
                + " Its range is from a client that always finds a member that serves to one that tries only once"
            : "The application sends to all members in turn, and repeats no failed request"
        let routing =
            isBalanced
            ? "Each of the lab's clients opens a new connection to the endpoint for each operation"
            : "\(application). Each of the lab's clients keeps to one \(isAPI ? "apiserver" : "member")"
        var rows = periods.filter { isAPI || $1.total.failed + $1.application.failed > 0 }.map {
            title,
            counts in
            [title, counts.application.text, counts.total.text]
                + members.map { counts.members[$0]?.text ?? "-" }
        }
        if !rows.isEmpty, let range = whole.application.rangeText {
            rows.insert(["… range of the estimate", range, ""] + members.map { _ in "" }, at: 1)
        }
        return Section(
            "failed-requests",
            "Failed requests",
            lead:
                "The share of requests that failed or timed out. \(routing), and a request that times out also stands for those that it could not send meanwhile.",
            .table(
                Table(
                    ["Failed requests", "Application", "Clients"],
                    names: members,
                    texts: rows
                )
            )
        )
    }

    var components: Section? {
        Section(
            "components",
            "Kubernetes components",
            lead:
                "A controller-manager exits when it cannot renew its lease. That is no violation.",
            .table(
                Table(
                    ["Component", "Lease", "Leases lost", "Other exits", "Restarts"],
                    texts: self.overview.components.map { component in
                        let lease = component.holdsLease.map {
                            [
                                $0 ? "held" : "not held",
                                "\(component.count(.lostLease) + component.expiries.count)",
                            ]
                        }
                        return [component.name] + (lease ?? ["-", "-"]) + [
                            "\(component.count(.exited))", "\(component.count(.restarted))",
                        ]
                    }
                )
            )
        )
    }

    private func start(of time: Range<Int64>) -> String {
        self.clock.moment(time.lowerBound)
    }
}
