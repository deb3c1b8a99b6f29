import Basics
import StoreBasics

/// Flags given by `ETCD_*` variables: each counts unless the command line gave the same flag.
enum EnvironmentFlags {
    struct Remark: Sendable, Equatable {
        var isWarning: Bool
        var message: String
        var fields: [LogField]
    }

    /// Adds the environment's flags to those of the command line.
    static func apply(
        _ environment: [String: String],
        to values: inout FlagValues
    ) throws(ProgramError) -> [Remark] {
        var remarks: [Remark] = []
        var known = Self.special.union(FlagTable.ignored.map(Flag.variable(of:)))
        for flag in FlagTable.all {
            let variable = flag.variable
            known.insert(variable)
            guard let value = environment[variable], !value.isEmpty else { continue }
            // Images and package scripts set it to say which etcd they hold; it asks for nothing.
            if flag.name == "version" {
                remarks.append(Self.unasked(variable, value))
                continue
            }
            if values.isGiven(flag.name) {
                remarks.append(Self.shadowed(variable))
                continue
            }
            if let refusal = flag.refusal(of: value) {
                throw ProgramError(
                    "invalid value \(refusal.value) for \(variable): \(refusal.reason)"
                )
            }
            values.set(flag.name, value)
            remarks.append(Self.used(variable, Redaction.value(value, ofFlag: flag.name)))
        }
        for variable in environment.keys.sorted()
        where variable.hasPrefix("ETCD_") && !known.contains(variable) {
            remarks.append(Self.unrecognized(variable))
        }
        return remarks
    }

    /// Variables of etcd's that are no flag's.
    private static let special: Set = ["ETCD_UNSUPPORTED_ARCH"]

    private static func unasked(_ variable: String, _ value: String) -> Remark {
        Remark(
            isWarning: true,
            message: "cannot set special environment variable",
            fields: [.text("key", variable), .text("value", value)]
        )
    }

    private static func used(_ variable: String, _ value: String) -> Remark {
        Remark(
            isWarning: false,
            message: "recognized and used environment variable",
            fields: [.text("variable-name", variable), .text("variable-value", value)]
        )
    }

    private static func shadowed(_ variable: String) -> Remark {
        Remark(
            isWarning: true,
            message: "environment variable is shadowed by corresponding command-line flag",
            fields: [.text("environment-variable", variable)]
        )
    }

    /// The value is left out, because images keep passwords in variables such as `ETCD_ROOT_PASSWORD`.
    private static func unrecognized(_ variable: String) -> Remark {
        Remark(
            isWarning: true,
            message: "unrecognized environment variable",
            fields: [.text("environment-variable", variable)]
        )
    }
}
