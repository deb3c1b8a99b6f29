import EtcdAPI
import Foundation

/// The part of a response of the Kubernetes API that the workload uses: an object, a list or a status.
///
/// The objects are PodTemplates, because no controller touches them and a deletion returns its revision.
/// The API hides an object's creation revision and version, so each write passes them on in annotations.
struct APIObject: Decodable {
    struct Metadata: Decodable {
        var name: String?
        var resourceVersion: String?
        var `continue`: String?
        var annotations: [String: String]?
    }

    var metadata: Metadata?
    var items: [APIObject]?
    var reason: String?
    var message: String?

    /// The token for the next page of a list; nil on the last.
    var continueToken: String? { self.metadata?.continue.flatMap { $0.isEmpty ? nil : $0 } }

    var revision: Int64 { self.metadata?.resourceVersion.flatMap { Int64($0) } ?? 0 }

    var keyValue: KeyValue {
        let annotations = self.metadata?.annotations ?? [:]
        var object = KeyValue()
        object.key = Array((self.metadata?.name ?? "").replacing(".", with: "/").utf8)
        object.value = Array((annotations["value"] ?? "").utf8)
        object.modRevision = self.revision
        object.createRevision = annotations["created"].flatMap { Int64($0) } ?? self.revision
        object.version = annotations["version"].flatMap { Int64($0) } ?? 1
        return object
    }

    static func name(of key: [UInt8]) -> String {
        String(decoding: key, as: UTF8.self).replacing("/", with: ".")
    }

    /// The body of a creation, or of an update of `previous`.
    static func body(of put: PutRequest, replacing previous: KeyValue?) -> [String: Any] {
        var annotations = ["value": String(decoding: put.value, as: UTF8.self)]
        annotations["created"] = previous.map { "\($0.createRevision)" }
        annotations["version"] = previous.map { "\($0.version + 1)" }
        // An empty entry turns the tracking of field managers off, which would triple the size.
        var metadata: [String: Any] = [
            "name": Self.name(of: put.key), "annotations": annotations,
            "managedFields": [[String: String]()],
        ]
        metadata["resourceVersion"] = previous.map { "\($0.modRevision)" }
        return [
            "metadata": metadata,
            "template": ["spec": ["containers": [["name": "none", "image": "none"]]]],
        ]
    }
}
