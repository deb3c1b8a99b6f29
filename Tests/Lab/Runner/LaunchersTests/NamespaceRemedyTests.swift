import Launchers
import Testing

@Suite struct NamespaceRemedyTests {
    private func remedy(
        isContainer: Bool,
        isPrivileged: Bool = false,
        _ settings: [String: Int]
    ) -> String {
        NamespaceRemedy.text(isContainer: isContainer, isRoot: true, isPrivileged: isPrivileged) {
            settings[$0]
        }
    }

    @Test(arguments: [
        ("kernel.apparmor_restrict_unprivileged_userns", 1), ("user.max_user_namespaces", 0),
    ])
    func `a ban on user namespaces is the cause only outside a container`(name: String, value: Int)
    {
        #expect(self.remedy(isContainer: false, [name: value]).hasPrefix("run sysctl \(name)="))
        #expect(self.remedy(isContainer: true, [name: value]).contains("--cap-add SYS_ADMIN"))
        let privileged = self.remedy(isContainer: true, isPrivileged: true, [name: value])
        #expect(privileged.contains("security profile"))
    }

    @Test func `no capability lifts a ban on network namespaces`() {
        let remedy = self.remedy(isContainer: true, ["user.max_net_namespaces": 0])
        #expect(remedy.hasPrefix("run sysctl user.max_net_namespaces="))
    }
}
