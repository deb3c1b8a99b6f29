import EtcdAPI
import EtcdClient

extension Command {
    static let alarm = Command(
        name: "alarm",
        summary: "List and clear alarms",
        example: "alarm list",
        commands: [
            Command(name: "disarm", summary: "Clear all alarms", example: "alarm disarm") {
                try $0.expect(0...0, "alarm disarm command accepts no arguments")
                let (client, printer) = try await $0.connect()
                var cleared = AlarmResponse()
                for one in try await client.alarm(AlarmRequest(action: .get)).alarms {
                    let request = AlarmRequest(
                        action: .deactivate,
                        memberID: one.memberID,
                        alarm: one.alarm
                    )
                    cleared.alarms += try await client.alarm(request).alarms
                }
                try printer.show(cleared.answer)
            },
            Command(name: "list", summary: "List the alarms", example: "alarm list") {
                try $0.expect(0...0, "alarm list command accepts no arguments")
                let (client, printer) = try await $0.connect()
                try printer.show(await client.alarm(AlarmRequest(action: .get)).answer)
            },
        ]
    )
}

extension AlarmResponse {
    fileprivate var answer: Answer {
        Answer(self, .alarmResponse) { lines in
            for one in self.alarms {
                lines.add(
                    (one.memberID == 0 ? "" : "memberID:\(one.memberID) ")
                        + "alarm:\(one.alarm.word) "
                )
            }
        } fields: { lines in
            lines.fields(self.header)
            for one in self.alarms {
                lines.field("MemberID", member: one.memberID)
                lines.field("AlarmType", one.alarm.word)
                lines.add()
            }
        }
    }
}

extension AlarmType {
    var word: String { self == .noSpace ? "NOSPACE" : self == .corrupt ? "CORRUPT" : "UNKNOWN" }
}
