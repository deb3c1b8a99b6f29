/// Follows how a client takes the output of one call, for a server that limits the memory of its responses.
///
/// The call holds its observer until its output has been sent or discarded.
package protocol OutputObserver: AnyObject, Sendable {
    /// Called on the connection's event loop when output was queued or sent.
    func noteOutput(sentBytes: Int, hasUnsent: Bool)
}
