extension Array where Element: Sendable {
    /// Transforms at most `width` elements at a time. The results are in the order of the elements.
    package func concurrentMap<Value: Sendable>(
        width: Int, _ transform: @escaping @Sendable (Element) async throws -> Value
    ) async -> [Result<Value, any Error>] {
        await withTaskGroup(of: (Int, Result<Value, any Error>).self) { group in
            var results = [Result<Value, any Error>?](repeating: nil, count: count)
            for (index, element) in enumerated() {
                if index >= width, let (done, result) = await group.next() {
                    results[done] = result
                }
                group.addTask {
                    do {
                        return (index, .success(try await transform(element)))
                    } catch {
                        return (index, .failure(error))
                    }
                }
            }
            for await (done, result) in group { results[done] = result }
            return results.compactMap(\.self)
        }
    }
}
