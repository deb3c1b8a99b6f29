import Faults

/// What happens to the bytes of links; whatever lasts is a rule of the fabric, and lifted by its name.
extension FaultInjector {
    func disturb(_ links: [Link], _ effect: LinkEffect, _ fault: ActiveFault) async {
        guard effect == .reset else {
            let condition = LinkCondition(effect)
            return await self.fabric.apply(
                links.map { LinkRule($0, condition) },
                id: fault.ruleID
            )
        }
        var resets = 0
        for link in links.pairs { resets += await self.fabric.reset(link) }
        self.update(fault.id) { $0.resets = resets }
    }
}
