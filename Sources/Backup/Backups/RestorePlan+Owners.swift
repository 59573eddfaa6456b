internal import Primitives
internal import ResourceModel
internal import StoreModel

/// What goes back before its owners. It is written without them, or the garbage collector would
/// take it, and is tied to them at the end. A restore that ends in between loses nothing by that.
extension RestorePlan {
    /// Attempts at a tie that writes of controllers come in between of.
    private static let tieAttemptsMax = 100

    /// A step without the owners that are not there yet; nil if it can be done as it is.
    func untied(
        _ step: RestoreStep, _ identities: inout LiveIdentities
    ) async throws -> RestoreStep? {
        switch step.action {
        case .none, .skip, .tie: return nil
        case .create, .change: break
        }
        // What is no object has no owner.
        guard RestoreRank(step.name).precedesOwners || selection.history.contains(step.name) || selection.filter.narrows,
            var object = try? JSON(parsing: step.value)
        else { return nil }
        let owners = object["metadata"]["ownerReferences"].arrayValue ?? []
        let present = try await identities.withoutMissing(owners)
        guard present.count < owners.count else { return nil }
        object["metadata"]["ownerReferences"] = present.isEmpty ? nil : .array(present)
        var step = step
        step.value = object.encoded
        return step
    }

    /// The step that gives an object those of its owners that are there by now; nil if none is.
    /// - Parameter step: the object's first one, with all its owners.
    func tie(
        after step: RestoreStep, _ identities: inout LiveIdentities
    ) async throws -> RestoreStep? {
        let object = try JSON(parsing: step.value)
        let owners = try await identities.withoutMissing(
            object["metadata"]["ownerReferences"].arrayValue ?? [])
        guard !owners.isEmpty else { return nil }
        var part: JSON = ["ownerReferences": .array(owners)]
        part["uid"] = object["metadata"]["uid"]
        return RestoreStep(name: step.name, action: .tie, modRevision: .zero, value: part.encoded)
    }

    /// Adds owners to the object as it is now: controllers have been at it since it went back.
    /// - Returns: false if it did not hold still.
    func performTie(_ step: RestoreStep) async throws -> Bool {
        let part = try JSON(parsing: step.value)
        let range = KeyRange(key: Bytes(step.name.key.utf8))
        for _ in 0..<Self.tieAttemptsMax {
            let found = try await client.range(RangeRequest(range), isSerializable: false)
            guard let now = found.answer.keyValues.first else { return true }
            // What is no object, or another one than went back, is not to be tied.
            guard var object = try? JSON(parsing: now.value),
                object["metadata"]["uid"] == part["uid"]
            else { return true }
            let owners = object["metadata"]["ownerReferences"].arrayValue ?? []
            let missing = (part["ownerReferences"].arrayValue ?? []).filter { owner in
                !owners.contains { $0["uid"] == owner["uid"] }
            }
            if missing.isEmpty { return true }
            object["metadata"]["ownerReferences"] = .array(owners + missing)
            var put = PutRequest(key: range.key, value: object.encoded)
            put.ignoresLease = true
            let request = TransactionRequest(
                compares: [Compare(range, .equal, .mod(now.modRevision))], success: [.put(put)])
            if try await client.transaction(request).answer.succeeded { return true }
        }
        return false
    }
}
