import Foundation
import Testing

/// Compares sentences with the line for this test and case in `wording.txt`.
///
/// Tests of logic compare values. After a change of words, `TERN_SNAPSHOTS=refresh TERN_TEST_JOBS=1
/// scripts/test Verdicts` rewrites the file.
func expectWording(
    _ sentences: [String],
    _ variant: String = "",
    test: String = #function,
    sourceLocation: SourceLocation = #_sourceLocation
) {
    let file = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent(
        "wording.txt"
    )
    let key = "\(test.prefix { $0 != "(" }.replacing("`", with: "")) [\(variant)]: "
    let line = key + sentences.joined(separator: " | ").replacing("\n", with: " ")
    let lines = ((try? String(contentsOf: file, encoding: .utf8)) ?? "").split(separator: "\n").map(
        String.init
    )
    guard ProcessInfo.processInfo.environment["TERN_SNAPSHOTS"] == "refresh" else {
        #expect(line == lines.first { $0.hasPrefix(key) }, sourceLocation: sourceLocation)
        return
    }
    let text =
        (lines.filter { !$0.hasPrefix(key) } + [line]).sorted().joined(separator: "\n") + "\n"
    #expect(throws: Never.self) { try text.write(to: file, atomically: true, encoding: .utf8) }
}
