import Foundation

/// Significance tests that assume nothing about the shape of a distribution.
package enum RankTest {
    /// The two-sided p-value of the Mann-Whitney U test; ties count against a difference.
    ///
    /// It is exact for up to 50 samples in all, and otherwise uses the normal approximation.
    package static func pValue(_ one: [Int64], _ other: [Int64]) -> Double {
        let (m, n) = (one.count, other.count)
        guard m > 0, n > 0 else { return 1 }
        let u = min(Self.pairs(one, notBelow: other), Self.pairs(other, notBelow: one))
        guard m + n <= 50 else {
            let deviation = (Double(m * n) * Double(m + n + 1) / 12).squareRoot()
            let z = (Double(m * n) / 2 - Double(u) - 0.5) / deviation
            return min(1, erfc(z / 2.0.squareRoot()))
        }
        // The number of orders with each U is a coefficient of the Gaussian binomial (m + n choose m).
        var orders = [1] + [Int](repeating: 0, count: m * n)
        for step in 1...m {
            for index in orders.indices.dropFirst(n + step).reversed() {
                orders[index] -= orders[index - n - step]
            }
            for index in orders.indices.dropFirst(step) { orders[index] += orders[index - step] }
        }
        return min(1, 2 * Double(orders[...u].reduce(0, +)) / Double(orders.reduce(0, +)))
    }

    /// The largest of the p-values that is significant at a false discovery rate of 5% (Benjamini-Hochberg).
    package static func threshold(of values: [Double]) -> Double? {
        Array(values.sorted().enumerated()).last {
            $1 <= 0.05 * Double($0 + 1) / Double(values.count)
        }?.element
    }

    private static func pairs(_ one: [Int64], notBelow other: [Int64]) -> Int {
        var rest = other.sorted()[...]
        return one.sorted().reduce(0) { count, value in
            rest = rest.drop { $0 <= value }
            return count + other.count - rest.count
        }
    }
}
