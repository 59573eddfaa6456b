internal import Environment
internal import Paxos
internal import Primitives
internal import Raft
internal import WriteAheadLog

/// Paxos records in the store's own write-ahead log, so that both algorithms meet the same disk
/// faults. Each write is one log entry; none is ever replaced or released.
struct PaxosJournal {
    private var log: SegmentedLog

    static func open(
        disk: any Disk, options: LogOptions
    ) throws -> (journal: PaxosJournal, records: [PaxosRecord]) {
        try disk.createDirectory("/member")
        let (log, recovered): (SegmentedLog, RecoveredLog) = try SegmentedLog.open(
            disk: disk, directory: "/member/log", options: options)
        var records: [PaxosRecord] = []
        for case .command(let bytes) in recovered.entries.map(\.payload) {
            var reader: ByteReader = ByteReader(bytes)
            for _ in 0..<(try reader.readCount(minimumSize: 1)) {
                records.append(try reader.readRecord())
            }
        }
        return (PaxosJournal(log: log), records)
    }

    mutating func append(_ records: [PaxosRecord]) throws(WALError) {
        var writer: ByteWriter = ByteWriter()
        writer.write(UInt32(records.count))
        for record in records { writer.write(record: record) }
        let id: EntryID = EntryID(index: log.lastEntry.index.next, term: Term(1))
        try log.append([
            LogWrite(
                hardState: log.hardState.term == id.term ? nil : HardState(term: id.term),
                entries: [Entry(term: id.term, index: id.index, payload: .command(writer.bytes))],
                mustSync: true, mark: PersistenceMark(number: 0, lastEntry: id))
        ])
    }

    mutating func sync() throws(WALError) { try log.sync() }
}

extension ByteWriter {
    fileprivate mutating func write(record: PaxosRecord) {
        switch record {
        case .promised(let number):
            write(UInt8(1))
            write(number: number)
        case .accepted(let slot, let proposal):
            write(UInt8(2))
            write(slot)
            write(number: proposal.number)
            write(value: proposal.value)
        case .learned(let slot, let value):
            write(UInt8(value == nil ? 3 : 4))
            write(slot)
            if let value { write(value: value) }
        }
    }

    private mutating func write(number: ProposalNumber) {
        write(number.round)
        write(number.proposer.rawValue)
    }

    private mutating func write(value: PaxosValue) {
        write(UInt32(value.count))
        for command in value { writeCounted(command) }
    }
}

extension ByteReader {
    fileprivate mutating func readRecord() throws -> PaxosRecord {
        switch try read(UInt8.self) {
        case 1: .promised(try readNumber())
        case 2:
            .accepted(
                try read(Int.self), PaxosProposal(number: try readNumber(), value: try readValue()))
        case 3: .learned(try read(Int.self), nil)
        default: .learned(try read(Int.self), try readValue())
        }
    }

    private mutating func readNumber() throws -> ProposalNumber {
        ProposalNumber(round: try read(UInt64.self), proposer: PeerID(try read(UInt64.self)))
    }

    private mutating func readValue() throws -> PaxosValue {
        try (0..<readCount(minimumSize: 4)).map { _ in try readCounted() }
    }
}
