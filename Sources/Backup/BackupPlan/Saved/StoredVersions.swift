package import Primitives
internal import ResourceModel

/// kube-apiserver stores CRDs and APIServices as JSON of `v1beta1`, which it no longer serves.
package enum StoredVersions {
    /// The object in `v1`; nil for any other.
    package static func served(_ stored: Bytes) -> Bytes? {
        guard let version = StoredObject(stored)?.value(at: "apiVersion").stringValue,
            ["apiextensions.k8s.io/v1beta1", "apiregistration.k8s.io/v1beta1"].contains(version),
            var object = try? JSON(parsing: stored)
        else { return nil }
        object["apiVersion"] = .string(String(version.dropLast("beta1".count)))
        if object["kind"] == "CustomResourceDefinition" {
            object["spec"] = object["spec"].map(definition)
        }
        return StoredObject.encode(object).bytes
    }

    /// In `v1beta1`, what all versions share stands beside them.
    private static func definition(_ old: JSON) -> JSON {
        let shared: KeyValuePairs<String, String> = [
            "validation": "schema", "subresources": "subresources",
            "additionalPrinterColumns": "additionalPrinterColumns",
            "selectableFields": "selectableFields",
        ]
        var spec: JSON = old
        spec["versions"] = .array(
            (old["versions"].arrayValue ?? []).map { given in
                var version: JSON = given
                for (outer, inner) in shared { version[inner] = given[inner] ?? old[outer] }
                version["additionalPrinterColumns"]?.withItems { columns in
                    for index in columns.indices {
                        columns[index]["jsonPath"] = columns[index]["JSONPath"]
                        columns[index]["JSONPath"] = nil
                    }
                }
                return version
            })
        for name in shared.map(\.key) + ["version"] { spec[name] = nil }
        if old["preserveUnknownFields"] == false { spec["preserveUnknownFields"] = nil }
        if old["conversion"]["strategy"] == "Webhook" {
            var webhook: JSON = .emptyObject
            webhook["clientConfig"] = old["conversion"]["webhookClientConfig"]
            webhook["conversionReviewVersions"] = old["conversion"]["conversionReviewVersions"]
            spec["conversion"] = ["strategy": "Webhook", "webhook": webhook]
        }
        return spec
    }
}
