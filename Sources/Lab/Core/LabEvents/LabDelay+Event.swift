package import Faults
package import Histories

extension LabDelay: RunEvent {
    package static let eventName = "delay"
    /// Half the time after which an etcd that is left as it is calls an election: shorter delays cost
    /// no more than their own length, and any machine that does other things has them.
    package static let lengthMax: Int64 = 500_000_000

    /// The place of a wait for the generator of a user-defined workload.
    package static let generatorPlace = "the generator"

    /// The event that tells of it; its time is one of the run's clock.
    package var event: LabEvent { self.event(at: self.time) }

    package var fields: [LabEvent.Field] { .present(["place": self.place, "length": self.length]) }

    package init?(_ event: LabEvent) {
        guard event.name == Self.eventName, let place = event["place"],
            let length = event["length"].flatMap(Int64.init), length <= History.times.upperBound
        else { return nil }
        self.init(place: place, time: event.time, length: length)
    }

    package var start: Int64 { self.time - self.length }

    /// Whether it makes a run inconclusive by itself.
    package var isLong: Bool { self.length > Self.lengthMax }

    package var isOfGenerator: Bool { self.place == Self.generatorPlace }

    package func sentence(on clock: LoadClock) -> String {
        let subject =
            self.isOfGenerator
            ? "The generator delayed a request" : "The test harness delayed \(self.place)"
        return "\(subject) by \(SpanText.rounded(self.length)) at \(clock.moment(self.time))."
    }
}
