extension Array where Element: Hashable {
    /// The first occurrence of each element.
    package var distinct: [Element] {
        var seen: Set<Element> = []
        return self.filter { seen.insert($0).inserted }
    }
}
