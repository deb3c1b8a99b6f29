/// Checks a condition until it is true; false if the time is over or the task is cancelled first.
@discardableResult
package func pollUntil(
    within limit: Duration,
    every interval: Duration = .milliseconds(20),
    _ condition: () async throws -> Bool
) async rethrows -> Bool {
    let deadline = ContinuousClock.now + limit
    while try await !condition() {
        guard ContinuousClock.now < deadline, (try? await Task.sleep(for: interval)) != nil else {
            return false
        }
    }
    return true
}
