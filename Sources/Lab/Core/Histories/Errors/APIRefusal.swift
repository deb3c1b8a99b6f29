/// The legal errors of a read that names a `resourceVersion` or a `continue` token.
package enum APIRefusal: String, Sendable {
    case expired = "HTTP 410 for an old resourceVersion"
    case future = "HTTP 504 for a future resourceVersion"
    /// The object may have been absent at an allowed version, and a 404 names none.
    case absent = "HTTP 404 at an unknown resourceVersion"
}
