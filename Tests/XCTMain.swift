import Testing

/// The test program's entry point.
///
/// Without this file SwiftPM searches for XCTest cases, and for that every module has to be indexed.
@main enum TestProgram {
    static func main() async {
        // `swift test` also runs the program for XCTest, which has no cases here.
        guard CommandLine.arguments.contains("swift-testing") else { return }
        await __swiftPMEntryPoint() as Never
    }
}
