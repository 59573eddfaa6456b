extension Value {
    private static let messageBytesMax: Int = 5 * 1_024

    /// The result of a `messageExpression`, if it is usable: one line, not blank, at most 5 KiB.
    package var messageText: String? {
        guard let text = stringValue?.trimmed, !text.isEmpty, !text.utf8.contains(0x0A),
            text.utf8.count <= Self.messageBytesMax
        else { return nil }
        return text
    }
}

extension String {
    /// Without white space at either end.
    package var trimmed: String {
        var rest: Substring = drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return String(rest)
    }
}
