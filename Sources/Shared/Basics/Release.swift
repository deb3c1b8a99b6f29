/// Which Tern this is, for all its programs.
package enum Release {
    package static let number = "0.7.0"
    package static let text = "Tern \(Self.number)"
}
