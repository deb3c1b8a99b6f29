import ClusterModel
import Clusters
import Testing

@Suite struct MemoryLimitTests {
    private static let quantities: [(String, Int?)] = [
        ("1288490188800m", 1_288_490_189), ("1.2Gi", 1_288_490_189), ("1.1G", 1_100_000_000),
        ("129e6", 129_000_000), ("12E+8", 1_200_000_000), ("500000k", 500_000_000),
        ("536870912", 536_870_912), ("0", nil),
    ]

    private func pod(_ limit: String) -> String {
        "kind: Pod\nspec: {containers: [{image: etcd, resources: {limits: {memory: \(limit)}}}]}"
    }

    @Test(arguments: Self.quantities)
    func `a quantity has the value that Kubernetes gives it`(_ text: String, _ bytes: Int?) throws {
        #expect(try Copy(["pod.yaml": self.pod(text)]).spec.container?.memoryLimit == bytes)
    }

    @Test func `the suffix m is a mebibyte only outside Kubernetes`() throws {
        let copy = try Copy(["start": "docker run -m 512m etcd"])
        #expect(copy.spec.container?.memoryLimit == 512 << 20)
        #expect(Copy.refusal(of: ["pod.yaml": self.pod("512m")]).contains("512m means 1 B"))
    }

    @Test func `a limit is never left out silently`() throws {
        #expect(try Copy(["pod.yaml": self.pod("8Ei")]).remarks.contains("the copy has none"))
        #expect(Copy.refusal(of: ["pod.yaml": self.pod("2GB")]).contains("not a size"))
    }
}
