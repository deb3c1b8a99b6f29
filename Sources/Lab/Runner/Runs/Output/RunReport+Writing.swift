package import Experiments
import Platform
package import Reports
import Verdicts

extension RunReport {
    /// Writes the report in all its forms, so that none says what another does not; the page last,
    /// because it lists the other files.
    ///
    /// Keeps `verdict.json` if only that file has the run's expectations, as in runs of older
    /// versions.
    package func write(to directory: RunDirectory) throws {
        let hasDeclaredExpectations = Expectations.recorded(in: self.history) != nil
        for form in ReportForm.allCases
        where form != .html && (form != .json || hasDeclaredExpectations) {
            try self.write(form, to: directory)
        }
        let artefacts = RunFiles(path: directory.path).artefacts()
        try self.listing(artefacts).write(.html, to: directory)
    }

    private func write(_ form: ReportForm, to directory: RunDirectory) throws {
        let text = Array(self.text(as: form).utf8)
        try Files.writeAtomically(text, to: directory.file(form.fileName))
    }
}
