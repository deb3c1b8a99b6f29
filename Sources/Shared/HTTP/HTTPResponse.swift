/// An answer over HTTP, given or received.
package struct HTTPResponse: Sendable {
    package var status: Int
    /// Empty for none.
    package var contentType: String
    package var headers: [(name: String, value: String)]
    package var body: [UInt8]

    package init(
        status: Int,
        contentType: String,
        headers: [(name: String, value: String)] = [],
        body: [UInt8]
    ) {
        self.status = status
        self.contentType = contentType
        self.headers = headers
        self.body = body
    }

    package static func json(_ body: [UInt8], status: Int = 200) -> Self {
        Self(status: status, contentType: "application/json", body: body)
    }

    package static func protobuf(_ body: [UInt8]) -> Self {
        Self(status: 200, contentType: "application/protobuf", body: body)
    }

    /// A sentence and a newline, as Go's `http.Error` writes it.
    package static func text(_ status: Int, _ sentence: String) -> Self {
        Self(
            status: status,
            contentType: "text/plain; charset=utf-8",
            headers: [("X-Content-Type-Options", "nosniff")],
            body: Array("\(sentence)\n".utf8)
        )
    }

    package static func empty(_ status: Int) -> Self {
        Self(status: status, contentType: "", body: [])
    }

    package static let notFound = Self.text(404, "404 page not found")

    package static func methodNotAllowed(_ allowed: String) -> Self {
        var response = Self.text(405, "Method Not Allowed")
        response.headers.append(("Allow", allowed))
        return response
    }

    /// The value of the first header of this name, in any case.
    package func header(_ name: String) -> String? {
        self.headers.first { $0.name.lowercased() == name.lowercased() }?.value
    }
}
