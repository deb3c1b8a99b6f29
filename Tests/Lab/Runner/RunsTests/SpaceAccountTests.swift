import EtcdAPI
import Runs
import Testing

@Suite struct SpaceAccountTests {
    private static func status(size: Int64, quota: Int64 = 10_000) -> StatusResponse {
        StatusResponse(dbSize: size, dbSizeQuota: quota)
    }

    @Test func `writes stop before the quota although the reported size lags`() {
        var account = SpaceAccount([Self.status(size: 5_000)], budget: nil)
        let admitted = (0..<100).count { _ in account.admit(100) }
        #expect(admitted == 20 && account.limit == .quota(size: 5_000, quota: 10_000))
    }

    @Test func `a cluster that compacts takes more than its quota, until others fill it`() {
        var account = SpaceAccount([Self.status(size: 5_000)], budget: nil)
        for second in Int64(1)...200 {
            _ = account.admit(100)
            account.take(Self.status(size: 5_000), at: second * 1_000_000_000)
        }
        #expect(account.limit == nil && account.budget == nil)
        account.take(Self.status(size: 9_500), at: 201_000_000_000)
        #expect(account.limit == .quota(size: 9_500, quota: 10_000))
    }

    @Test(arguments: [nil, status(size: 1, quota: 0)])
    func `a budget applies where the quota is unknown`(status: StatusResponse?) {
        for (budget, expected) in [(nil, 64), (80 << 20, 80)] {
            var account = SpaceAccount([status], budget: budget)
            let admitted = (0..<100).count { _ in account.admit(1 << 20) }
            #expect(admitted == expected)
        }
    }

    @Test func `the default quota is assumed where none is reported`() {
        var status = StatusResponse()
        status.dbSize = 2_000 << 20
        #expect(
            SpaceAccount([status], budget: nil).limit == .quota(size: 2_000 << 20, quota: 2 << 30)
        )
        #expect(SpaceAccount([status], budget: 1 << 20).limit == nil)
    }
}
