import ModelSources
import Testing

@Suite struct RowSplitterTests {
    @Test(arguments: [(false, false), (true, true), (true, false)])
    func `rows stay whole wherever a read ends`(isUTF16: Bool, hasMark: Bool) {
        let texts = [
            "a,b\r\n", "\"x\n\"\"\n\",1\n", "5\" pipe,\u{0A0A}\r", "\r\n1;\"\r\n\"\n",
            "1, \"a\nb\"\n", "last",
        ]
        let rows: [[UInt8]] = texts.map { text in
            isUTF16 ? text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] } : Array(text.utf8)
        }
        var splitter = RowSplitter(
            start: hasMark ? [0xFE, 0xFF] : [], isCSV: true,
            charset: isUTF16 && !hasMark ? "UTF-16BE" : nil)
        var found: [[UInt8]] = []
        for byte in rows.joined() {
            splitter.buffer.append(byte)
            if let row = splitter.take(atLeast: 1) { found.append(row) }
        }
        #expect(found + [splitter.buffer] == rows)
    }
}
