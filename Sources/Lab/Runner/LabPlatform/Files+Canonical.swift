import Glibc
package import Platform

extension Files {
    /// A path with the links resolved in its existing part.
    package static func canonical(_ path: String) -> String {
        if let resolved = realpath(path, nil) {
            defer { free(resolved) }
            return String(cString: resolved)
        }
        let parts = path.split(separator: "/")
        guard let name = parts.last else { return path }
        let parent = self.canonical("/" + parts.dropLast().joined(separator: "/"))
        return "\(parent == "/" ? "" : parent)/\(name)"
    }
}
