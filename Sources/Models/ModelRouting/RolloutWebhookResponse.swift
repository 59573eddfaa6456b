internal import JSONModel

/// What a rollout's webhook has said about a step.
package struct RolloutWebhookResponse: Equatable, Sendable {
    package enum Verdict: String, Sendable {
        case hold, pass, fail
    }

    package var step: Int
    package var verdict: Verdict
    package var message: String

    /// Anything but a clear verdict holds the step: a webhook that is down must decide nothing.
    /// - Parameter status: nil without a complete response.
    package init(step: Int, status: Int?, body: [UInt8]) {
        // A body that is no JSON has no verdict.
        let json: JSON? = try? JSON(parsing: body)
        self.step = step
        guard let status, (200..<300).contains(status) else {
            (verdict, message) = (.hold, status.map { "status \($0)" } ?? "no response")
            return
        }
        guard let said = json["verdict"].stringValue.flatMap(Verdict.init) else {
            (verdict, message) = (.hold, "its response has no \"verdict\" of pass, hold or fail")
            return
        }
        let text: String = json["message"].stringValue ?? ""
        let printable: [Unicode.Scalar] = text.unicodeScalars.prefix(300).map {
            $0.properties.generalCategory == .control ? " " : $0
        }
        (verdict, message) = (said, String(String.UnicodeScalarView(printable)))
    }

    init?(_ json: JSON?) {
        guard let said = json["verdict"].stringValue.flatMap(Verdict.init) else { return nil }
        (step, verdict, message) = (json["step"].count, said, json["message"].stringValue ?? "")
    }

    var json: JSON {
        [
            "step": JSON(count: step), "verdict": .string(verdict.rawValue),
            "message": .string(message),
        ]
    }

    /// With its message, if it has one.
    package func describing(_ what: String) -> String {
        "the webhook \(what)" + (message.isEmpty ? "" : ": " + message)
    }
}
