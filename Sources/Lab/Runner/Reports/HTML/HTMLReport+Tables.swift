import Faults
import Histories
import Verdicts

extension HTMLReport {
    func expectations(isLive: Bool = false) -> String {
        let rows = self.report.expectations.map { expectation in
            var sentence =
                expectation.status == .holds ? expectation.sentence : expectation.explanation
            if self.report.reason.hasPrefix(expectation.statement), !isLive {
                sentence =
                    "See the verdict. "
                    + (expectation.detail == self.report.judgement.evidence
                        ? "" : expectation.detail)
            }
            return """
                <tr><td>\(Self.badge(of: expectation))</td>\
                <th scope="row" class="nw">\(Self.text(expectation.name))</th>\
                <td class="nw">\(Self.text(expectation.expected))</td>\
                <td>\(Self.text(expectation.observed))</td>\
                <td>\(Self.text(expectation.evidence))</td>\
                <td class="long soft">\(Self.text(sentence))</td></tr>
                """
        }
        if rows.isEmpty { return "" }
        let heads = [
            ("Result", ""), ("Expectation", ""), ("Expected", ""), ("Observed", ""),
            ("Evidence", ""), ("Reason", ""),
        ]
        return Self.section(
            "expectations",
            "Expectations",
            lead: "",
            Self.table("Expectations", heads, rows)
        )
    }

    func remarks() -> String {
        // Without faults, there is no outage table for its notes.
        let remarks =
            self.report.judgement.remarks
            + (self.report.faults.isEmpty ? self.report.outageNotes : [])
        if remarks.isEmpty { return "" }
        return Self.section("remarks", "Remarks", lead: "", Self.paragraphs(remarks))
    }

    private static func paragraphs(_ texts: [String]) -> String {
        let items = texts.prefix(Self.rowLimit).map { "<p>\(Self.text($0))</p>" }.joined()
        return "<div class=\"panel story\" style=\"padding-bottom:14px\">\(items)</div>"
    }

    /// The doubts that the headline does not state.
    var furtherDoubts: [String] { self.report.doubts.filter { !self.report.reason.hasPrefix($0) } }

    func doubts() -> String {
        let doubts = self.furtherDoubts
        if doubts.isEmpty { return "" }

        return Self.section(
            "doubts",
            "Inconclusive results",
            lead: "These problems limit the conclusions that this run supports.",
            Self.paragraphs(doubts)
        )
    }

    func outages() -> String {
        if self.report.clusterOutages.isEmpty { return "" }
        let longest =
            self.report.clusterOutages
            .flatMap {
                [$0.writeOutage, $0.readOutage, $0.writeDowntime, $0.readDowntime].map {
                    $0?.gap
                }
                    + [$0.recovery]
            }
            .compactMap { $0 }.max() ?? 1
        let rows = self.report.clusterOutages.prefix(Self.rowLimit).map { outage in
            self.outage(outage, longest: max(1, longest))
        }
        var heads = [
            ("#", ""), (self.report.outageSubject, ""), ("Effective", ""), ("New leader", ""),
            ("Write outage", ""),
            ("Read outage", ""), ("Recovery", ""), ("New terms", "num"), ("Errors", ""),
        ]
        var catchUp = ""
        if self.words.hasCatchUps {
            heads.insert(("Catch-up", ""), at: 4)
            catchUp =
                " Catch-up is the time from the end of the fault, or from a member's start in a "
                + "cluster operation, until the member has applied the leader's commit index."
        }
        let notes = self.report.outageNotes.map { " \($0)" }.joined()
        return Self.section(
            "outages",
            self.report.outageTitle,
            lead:
                "An outage is a period in which clients waited and no write, or no linearizable read, was "
                + "acknowledged. Each outage and election belongs to one fault at most, and a row shows its longest. "
                + "Time without a quorum counts against no limit. Recovery is the time from the end of the fault "
                + "until throughput is at least half of normal and every targeted member responds."
                + catchUp + notes,
            Self.table("Outage table", heads, rows, of: self.report.clusterOutages.count)
        )
    }

    func figureTables() -> String {
        self.report.figureTables.map { table in
            let rows = table.rows.map { cells in
                "<tr>\(cells.map { "<td>\(Self.text($0))</td>" }.joined())</tr>"
            }
            let heads = (table.heads + table.members).map { ($0, "") }
            return Self.section(
                table.id,
                table.title,
                lead: table.lead,
                Self.table(table.title, heads, rows)
            )
        }.joined(separator: "\n")
    }

    private func outage(_ outage: FaultOutage, longest: Int64) -> String {
        let fault = self.report.faults[outage.fault]
        let bad =
            OutageWords.problem(fault).map {
                "<small class=\"inconclusive\"><span class=\"tag\">\($0)</span></small>"
            } ?? ""
        let catchUp =
            self.words.hasCatchUps ? "<td>\(self.words.catchUp(outage))</td>" : ""
        let effective = self.words.effective(fault)
        let requested = self.report.clock.window(fault.requestedStart, fault.requestedEnd)
        let gaps =
            self.gap(in: .write, of: outage, longest)
            + self.gap(in: .read, of: outage, longest)
        let errors = self.words.errors(outage).map { "<div class=\"error\">\(Self.text($0))</div>" }
        return """
            <tr><td class="num">\(self.report.number(of: fault))</td>\
            <th scope="row">\(Self.zoomLink(Self.text(fault.rowTitle), to: outage))\
            \(bad)</th>\
            <td class="nw">\(effective)\
            \(requested == effective ? "" : "<small>requested \(requested)</small>")\
            </td><td class="nw">\(self.newLeader(outage))</td>\(catchUp)\(gaps)\
            <td class="nw">\(self.words.recovery(outage))</td>\
            <td class="num">\(outage.termsBurnt)</td>\
            <td class="long soft">\(errors.joined())</td></tr>
            """
    }

    private func newLeader(_ outage: FaultOutage) -> String {
        guard case .changed(let after, let member, let term) = outage.leadership,
            !outage.isElectionCutShort
        else {
            return "<span class=\"soft\">\(Self.text(self.words.newLeader(outage)))</span>"
        }
        return "\(SpanText.rounded(after))<small>\(Self.text(member)), term \(term)</small>"
    }

    /// A length with a bar that compares it with the longest one of the table.
    private func gap(
        in kind: OperationClass,
        of outage: FaultOutage,
        _ longest: Int64
    ) -> String {
        let (gap, downtime) = outage.figures(of: kind)
        let lines = self.words.gap(in: kind, of: outage)
        let (text, after) = (lines[0], lines.dropFirst().map { "<small>\($0)</small>" }.joined())
        guard let gap = downtime ?? gap, gap.gap > 0, !outage.areOutagesCutShort else {
            return "<td class=\"nw soft\">\(text)</td>"
        }
        let share = Figures.fixed(Double(gap.gap) / Double(longest) * 100, 1)
        // Below a tenth of a second nobody but a benchmark notices.
        let isFelt = gap.gap >= 100_000_000
        let meter = isFelt ? "<span class=\"meter\" style=\"width:\(share)%\"></span>" : ""
        return "<td class=\"nw\">\(text)\(meter)\(after)</td>"
    }

    func probes() -> String {
        let probed = self.report.faults.filter { !$0.probes.isEmpty }
        // An operation has probes of its result only.
        let hasFaults = probed.contains { !$0.isOperation }
        let rows = probed.prefix(Self.rowLimit).map { fault in
            let phases = ProbeResult.Phase.allCases.map { phase in
                fault.probes.filter { $0.phase == phase }
            }
            let cells = (hasFaults ? phases : [fault.probes]).map { probes in
                let text = probes.isEmpty && fault.isOperation ? "-" : Self.probes(probes)
                return "<td class=\"long\">\(text)</td>"
            }
            return "<tr><td class=\"num\">\(self.report.number(of: fault))</td>"
                + "<th scope=\"row\">\(Self.text(fault.title))</th>\(cells.joined())</tr>"
        }
        if rows.isEmpty { return "" }
        let failed = probed.flatMap(\.probes).count { !$0.passed }
        let phases = hasFaults ? ["Before", "During", "After"] : ["Result"]
        let heads = (["#", self.report.outageSubject] + phases).map { ($0, "") }
        return Self.section(
            "probes",
            "Probes",
            lead: hasFaults
                ? "Probes before, during and after each fault verify that it took effect and was healed."
                : "Probes verify the result of each operation.",
            "<div class=\"panel\"><details\(failed > 0 ? " open" : "")><summary>Results"
                + "<span>\(failed > 0 ? Figures.count(failed) : "none") failed</span></summary>"
                + Self.table("Probes", heads, rows, of: probed.count) + "</details></div>"
        )
    }

    /// The most probes of one phase shown; those that failed come first.
    private static let probeLimit = 6

    private static func probes(_ probes: [ProbeResult]) -> String {
        if probes.isEmpty { return "<span class=\"soft\">not run</span>" }
        let sorted =
            probes.filter { !$0.passed } + probes.filter { $0.passed && !$0.wasAsked }
            + probes.filter { $0.passed && $0.wasAsked }
        let lines = sorted.prefix(Self.probeLimit).map { probe in
            guard probe.wasAsked || !probe.passed else {
                return "<div class=\"probe\"><span class=\"soft\">\(Self.text(probe.name))"
                    + "<small>\(Self.text(probe.detail))</small></span></div>"
            }
            let sign = Self.sign(probe.passed ? .holds : .violated)
            let detail =
                probe.detail.isEmpty ? "" : "<small>\(Self.text(probe.detail))</small>"
            return "<div class=\"probe \(probe.passed ? "holds" : "violated")\">\(sign)<span>"
                + "<span class=\"\(probe.passed ? "" : "tag")\">\(Self.text(probe.name))"
                + "\(probe.passed ? "" : " failed")</span>\(detail)</span></div>"
        }
        let omitted = probes.count - lines.count
        let more = omitted > 0 ? "<small>\(omitted) more in verdict.json</small>" : ""
        return lines.joined() + more
    }

    func errors() -> String {
        let rows = self.report.errors.map { error in
            let meaning = error.outcome == .info ? "unknown" : "failed"
            return """
                <tr><td class="num">\(Figures.count(error.count))</td><td>\(meaning)</td>\
                <td class="long wide">\(Self.text(ErrorName.textWithSource(error.error)))</td></tr>
                """
        }
        if rows.isEmpty { return "" }
        return Self.section(
            "errors",
            "Errors",
            lead: "A failed operation had no effect. An operation with an unknown outcome may "
                + "have taken effect.",
            Self.table("Errors", [("Operations", "num"), ("Outcome", ""), ("Error", "")], rows)
        )
    }

    func artefacts() -> String {
        let rows = self.report.details.artefacts.map { artefact in
            """
            <tr><td><a href="\(Self.link(to: artefact.path))">\(Self.text(artefact.path))</a></td>\
            <td class="num">\(Figures.bytes(artefact.bytes))</td></tr>
            """
        }
        if rows.isEmpty { return "" }
        return Self.section(
            "artefacts",
            "Files",
            lead: "These files are in the same directory as this page.",
            Self.table("Files", [("File", ""), ("Size", "num")], rows)
        )
    }

    /// A relative link that can be nothing else: a path such as `javascript:x` stays a path.
    private static func link(to path: String) -> String {
        var link = "./"
        for byte in path.utf8 {
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "/"), UInt8(ascii: "."),
                UInt8(ascii: "-"), UInt8(ascii: "_"):
                link.unicodeScalars.append(Unicode.Scalar(byte))
            default:
                let digits = String(byte, radix: 16, uppercase: true)
                link += "%\(digits.utf8.count == 1 ? "0" : "")\(digits)"
            }
        }
        return link
    }
}
