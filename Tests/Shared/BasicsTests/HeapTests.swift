import Basics
import Testing

@Suite struct HeapTests {
    @Test func `the least element comes first, whatever came and went`() {
        var random = SeededRandom(seed: 1)
        var heap = Heap<Int>()
        var sorted: [Int] = []
        for step in 0..<1_000 {
            if random.chance(step < 400 ? 0.7 : 0.3) {
                let element = random.below(50)
                heap.push(element)
                sorted.append(element)
                sorted.sort(by: >)
            } else {
                #expect(heap.pop() == sorted.popLast())
            }
            #expect(heap.first == sorted.last && heap.count == sorted.count)
        }
    }
}
