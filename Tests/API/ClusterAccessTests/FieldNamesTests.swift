import ClusterAccess
import Primitives
import ResourceModel
import Testing

@Suite struct FieldNamesTests {
    private static let document: JSON = [
        "components": [
            "schemas": [
                "Boat": [
                    "x-kubernetes-group-version-kind": [
                        ["group": "example.com", "kind": "Boat", "version": "v1"]
                    ],
                    "properties": [
                        "metadata": ["allOf": [["$ref": "#/components/schemas/Meta"]]],
                        "crew": [
                            "type": "array",
                            "items": ["properties": ["name": ["type": "string"], "rank": [:]]],
                        ],
                        "hull": ["$ref": "#/components/schemas/Hull"],
                    ],
                ],
                "Meta": ["properties": ["labels": [:], "name": [:]]],
                "Hull": ["properties": ["length": [:]]],
            ]
        ]
    ]

    @Test(arguments: [
        ("crew", ["metadata", "crew", "hull"]), ("metadata.colour", ["labels", "name"]),
        ("crew[3].ranc", ["name", "rank"]), ("hull.lenght", ["length"]),
        ("hull.length.deep", []), ("nothing.here", []),
    ])
    func `the fields beside an unknown one are those of its parent`(
        path: String, names: [String]
    ) throws {
        let known = try #require(FieldNames(Self.document, of: "Boat", in: "example.com/v1"))
        #expect(known.siblings(of: path) == names)
    }

    @Test func `a document without the kind says nothing`() {
        #expect(FieldNames(Self.document, of: "Boat", in: "example.com/v2") == nil)
        #expect(FieldNames([:], of: "Pod", in: "v1") == nil)
    }

    /// With causes, as Keelson has them, and in the message alone, as Kubernetes does.
    @Test(arguments: [true, false])
    func `what a server says of fields is found`(hasCauses: Bool) {
        var failure = APIFailure(
            400, .badRequest,
            "Boat in version \"v1\" cannot be handled as a Boat: strict decoding error:"
                + " unknown field \"hull.lenght\", duplicate field \"crew[0].name\"")
        if hasCauses {
            failure.details = APIFailure.Details()
            failure.details?.causes = [
                .init(reason: "", message: "unknown field \"hull.lenght\"", field: "hull.lenght"),
                .init(
                    reason: "", message: "duplicate field \"crew[0].name\"",
                    field: "crew[0].name"),
            ]
        }
        let problems = FieldProblem.all(in: failure)
        #expect(problems.map(\.field) == ["hull.lenght", "crew[0].name"])
        #expect(problems.map(\.text) == ["unknown field", "duplicate field"])
        let known = FieldNames(Self.document, of: "Boat", in: "example.com/v1")
        #expect(problems.map { $0.suggestion(known) } == ["length", nil])
    }

    @Test func `wrong types and conflicts name their fields`() {
        let wrong = APIFailure(
            400, .badRequest,
            "Boat in version \"v1\" cannot be handled as a Boat: json: cannot unmarshal string into"
                + " Go struct field BoatSpec.spec.length of type int32")
        #expect(
            FieldProblem.all(in: wrong)
                == [FieldProblem(field: "spec.length", text: "string where int32 is expected")])
        var conflict = APIFailure(409, .conflict, "Apply failed with 1 conflict")
        conflict.details = APIFailure.Details()
        conflict.details?.causes = [
            .init(reason: "FieldManagerConflict", message: "conflict with \"other\"", field: ".a.b")
        ]
        #expect(
            FieldProblem.all(in: conflict)
                == [FieldProblem(field: "a.b", text: "conflict with \"other\"")])
        #expect(FieldProblem.all(in: APIFailure(404, .notFound, "no such boat")).isEmpty)
    }

    private static let owned: JSON = [
        "f:metadata": ["f:annotations": ["f:colour": [:]]],
        "f:spec": [
            "f:length": [:], "f:flags": ["v:\"ES\"": [:]],
            "f:crew": ["k:{\"name\":\"ann\"}": [".": [:], "f:name": [:], "f:rank": [:]]],
        ],
    ]
    private static let boat: JSON = [
        "metadata": [
            "annotations": ["colour": "red"],
            "managedFields": [
                ["manager": "kubectl", "operation": "Apply", "fieldsV1": owned],
                ["manager": "harbour", "operation": "Update", "fieldsV1": ["f:spec": [:]]],
            ],
        ],
        "spec": ["length": 20, "flags": ["ES"], "crew": [["name": "ann", "rank": 1]]],
    ]

    private func isAsApplied(
        _ before: JSON, _ after: JSON, by manager: String = "kubectl"
    ) -> Bool {
        OwnedFields.areSame(before, after) { $0["manager"].stringValue == manager }
    }

    /// `keelson apply` called what it had not changed "configured" if a controller wrote to the
    /// object between its two reads, as the revision of a deployment or the node of a pod.
    @Test func `what others write meanwhile is no change of one's own`() {
        var after = Self.boat
        after["metadata"]["annotations"]["revision"] = "2"
        after["spec"]["berth"] = 7
        after["spec"]["flags"] = ["PT", "ES"]
        after["spec"]["crew"] = [["name": "bob"], ["name": "ann", "rank": 1, "cabin": 3]]
        #expect(isAsApplied(Self.boat, after))
        #expect(!isAsApplied(Self.boat, after, by: "nobody"))
    }

    /// Init containers run in their order, and an apply that changes it replaces all pods.
    @Test func `another order of what one owns is a change`() {
        let entry: JSON = [
            "manager": "kubectl", "fieldsV1": ["f:flags": ["v:\"ES\"": [:], "v:\"PT\"": [:]]],
        ]
        let before: JSON = ["metadata": ["managedFields": [entry]], "flags": ["ES", "PT"]]
        var after = before
        after["flags"] = ["ES", "FR", "PT"]
        #expect(isAsApplied(before, after))
        after["flags"] = ["PT", "ES"]
        #expect(!isAsApplied(before, after))
    }

    private static let changes: [(String, JSON)] = [
        ("metadata.annotations.colour", "blue"), ("spec.length", 21), ("spec.flags", ["PT"]),
        ("spec.crew", [["name": "ann", "rank": 2]]), ("spec.crew", [["name": "bob", "rank": 1]]),
    ]

    @Test(arguments: changes)
    func `what an owner changes, adds or removes is a change`(path: String, value: JSON) {
        var after = Self.boat
        after.setValue(value, at: path)
        #expect(!isAsApplied(Self.boat, after))
        after.setValue(nil, at: path)
        #expect(!isAsApplied(Self.boat, after))
        #expect(!isAsApplied(after, Self.boat))
        // What is written and never shown, as `stringData` of a secret, may have changed.
        #expect(!isAsApplied(after, after))
    }
}
