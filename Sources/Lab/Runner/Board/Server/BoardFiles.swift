import Documents
import HTTP
import Reports

/// The files of the page, embedded at build time.
enum BoardFiles {
    private static let files: [String: [UInt8]] = [
        "": PackageResources.index_html,
        "board.css": PackageResources.board_css,
        "board.js": PackageResources.board_js,
        "actions.js": PackageResources.actions_js,
        "catalog.js": PackageResources.catalog_js,
        "dom.js": PackageResources.dom_js,
        "log.js": PackageResources.log_js,
        "ring.js": PackageResources.ring_js,
        "report.css": ReportAssets.styleSheet,
        "timeline.js": ReportAssets.timelineScript,
    ]

    static func response(for name: String) -> HTTPResponse? {
        let type = name.isEmpty ? "html" : name.hasSuffix(".css") ? "css" : "javascript"
        return self.files[name].map {
            HTTPResponse(status: 200, contentType: "text/\(type); charset=utf-8", body: $0)
        }
    }
}
