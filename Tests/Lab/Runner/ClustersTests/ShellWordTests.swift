import Clusters
import Testing

@Suite struct ShellWordTests {
    @Test(arguments: [
        ("--endpoints=http://127.0.0.1:2379,x", "--endpoints=http://127.0.0.1:2379,x"),
        ("my run.yaml", "'my run.yaml'"), ("it's", #"'it'\''s'"#), ("", "''"), ("$HOME", "'$HOME'"),
        ("80ms±20ms", "80ms±20ms"), ("'\u{301};id", "''\\''\u{301};id'"),
        ("\u{D4E};id", "'\u{D4E};id'"),
    ])
    func `a word comes back from the shell as it was`(word: String, quoted: String) {
        #expect(ShellWord.quoted(word) == quoted)
    }
}
