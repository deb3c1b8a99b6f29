import YAMLFiles

/// A script or a pasted command line that no other file runs.
enum ScriptFile {
    /// A script may begin with assignments, like an environment file.
    static func matches(_ file: Input.File) -> Bool {
        let command = /(?m)(^|\s)([^\s=]*\/)?(etcd|ternd)([ \t]+[-\\'"$]|[ \t]*$)|\srun\s/
        return file.kind == .script || file.kind == .variables && file.text.contains(command)
    }

    static func members(of files: [Int], _ input: inout Input) throws(YAMLError) -> [Member] {
        var members: [Member] = []
        // An earlier script may have run a later one.
        for index in files where !input.files[index].isUsed {
            members += try Self.read(index, &input)
        }
        return members
    }

    private static func read(_ index: Int, _ input: inout Input) throws(YAMLError) -> [Member] {
        let file = input.use(index)
        var shell = Launch("etcd", at: file.start, input)
        shell.variables.isOpen = true
        // A pasted line may begin with a prompt.
        let text = file.text.replacing(/(?m)^\[\S+@\S+ [^\]\n]*\][#$]\s/, with: "")
        let all = try shell.members(ofScript: text, at: file.start, &input)
        guard !all.isEmpty else {
            if file.text.hasPrefix("#!") { throw shell.lackOfEtcd }
            guard file.kind == .variables else { throw YAMLError(unrecognisedAt: file.start) }
            input.files[index].isUsed = false
            return []
        }
        // Commands with the same name are alternatives for one member.
        var seen: Set<String?> = []
        return all.filter { seen.insert($0["name"]).inserted }.compactMap { first in
            all.filter { $0["name"] == first["name"] }.usualStart(&input)
        }
    }
}
