/// The effect of a run's kind of links on its recovery times.
enum LinkWords {
    static func note(on links: String) -> String {
        switch links {
        case "proxy": "cuts hold bytes, so recovery can be much faster than on a real network"
        case "netns", "hosts": "cuts drop packets, so recovery times include TCP's backoff"
        default: ""
        }
    }
}
