package import NIOCore

/// The open HTTP/1.1 connections to one server that no request is using.
///
/// They save a client with many requests a TLS handshake for each.
package struct IdleConnections: Sendable {
    /// More are closed at once; the others stay open until the server closes them.
    private static let countMax = 32

    package let loop: any EventLoop
    /// Nil after `close`.
    private let exchanges: NIOLoopBoundBox<[HTTPExchange]?>

    package init(on loop: any EventLoop) {
        self.loop = loop
        self.exchanges = .makeBoxSendingValue([], eventLoop: loop)
    }

    /// Takes the most recently used connection that is still open.
    func take() -> HTTPExchange? {
        while let exchange = self.exchanges.value?.popLast() {
            if exchange.isIdle { return exchange }
        }
        return nil
    }

    func add(_ exchange: HTTPExchange) {
        guard let count = self.exchanges.value?.count, count < Self.countMax else {
            return exchange.fail("finished")
        }
        self.exchanges.value?.append(exchange)
    }

    /// Closes the idle connections, and those in use when their requests end.
    package func close() {
        for exchange in self.exchanges.value.take() ?? [] { exchange.fail("finished") }
    }
}
