/// The files that a report and the board share.
package enum ReportAssets {
    package static var styleSheet: [UInt8] { PackageResources.report_css }
    package static var timelineScript: [UInt8] { PackageResources.timeline_js }
}
