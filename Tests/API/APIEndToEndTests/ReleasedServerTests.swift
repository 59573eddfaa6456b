import Foundation
import ResourceModel
import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads) struct ReleasedServerTests {
    @Test func `a released server comes back with its workloads, volumes and models`() throws {
        let scratch = try Scratch()
        try Released.first.unpack("server", into: scratch)
        let answer = try Sandbox.run(
            """
            keelson() { '\(Programs.keelson)' "$@"; }
            mount -t tmpfs none /var/lib
            mkdir /var/lib/keelson && cp -a server /var/lib/keelson
            export KUBECONFIG=/var/lib/keelson/server/kubeconfig
            '\(Programs.keelson)' server --data-dir /var/lib/keelson/server --node-name node \\
                --pods-on-exit stop > log 2>&1 &
            retry keelson get nodes
            address() { keelson get service $1 -o 'jsonpath={.spec.clusterIP}'; }
            retry curl --fail --silent --max-time 10 http://$(address web)/
            for model in iris petals; do
                retry curl --fail --silent --max-time 10 \\
                    http://$(address $model)/v2/models/$model/infer \\
                    --data @'\(Programs.root)/manifests/iris-request.json' | grep setosa
            done
            isMigrated() { ! keelson get pods -o 'jsonpath={..image}' | grep logistic; }
            retry isMigrated
            startedTwice() { [ $(keelson logs $1 | grep -c "$1 starts") = 2 ]; }
            retry startedTwice journal-0
            retry startedTwice journal-1
            keelson get -A -o json > now.json \\
                ns,cm,secret,sa,svc,deploy,rs,sts,ds,job,cronjob,pvc,pv,controllerrevisions,\\
            roles,rolebindings,crd,models,servingruntimes,modeldeployments,pods
            keelson get boat dinghy
            kill $! && wait $!
            """, in: scratch)
        try #require(answer.exitCode == 0, "\(answer.output)\n\(scratch.text("log"))")
        func objects(_ file: String) throws -> [String: JSON] {
            let items = try JSON(parsing: Array(scratch.text(file).utf8))["items"].arrayValue ?? []
            return Dictionary(items.map { ($0["metadata"]["uid"].stringValue ?? "", $0) }) { a, _ in
                a
            }
        }
        let (before, after) = (try objects("objects.json"), try objects("now.json"))
        #expect(before.count > 40)
        // The same pods too, except for the models' two revisions, which had their runtime's name as their image.
        func isMigrated(_ object: JSON) -> Bool {
            let spec = object["spec"]["template"]["spec"] ?? object["spec"]
            return spec["containers"][0]["image"] == "logistic"
        }
        for (uid, stored) in before where stored["kind"] != "Pod" || !isMigrated(stored) {
            var old = stored
            if old["kind"] == "Deployment", isMigrated(old) {
                old["spec"]["template"]["spec"]["containers"]?.withItems { $0[0]["image"] = "host" }
                old["metadata"]["generation"] = 2
            } else if old["kind"] == "ReplicaSet", isMigrated(old) {
                #expect(after[uid]["spec"]["replicas"] == 0)
                continue
            }
            let name = "\(old["kind"] ?? .null) \(old["metadata"]["name"] ?? .null)"
            let new = try #require(after[uid], "\(name) is gone")
            #expect(new["metadata"]["deletionTimestamp"] == nil, "\(name)")
            for field in ["data", "rules", "subjects"] { #expect(new[field] == old[field]) }
            // The zero that the release stored goes at the next write, as in Kubernetes.
            var templates = [new, old].map { $0["spec"]["template"] }
            for index in 0...1 where templates[index]["spec"]["hostNetwork"] == false {
                templates[index]?["spec"]?["hostNetwork"] = nil
            }
            #expect(templates[0] == templates[1], "\(name)")
            #expect(new["metadata"]["generation"] == old["metadata"]["generation"], "\(name)")
            #expect(new["spec"]["clusterIP"] == old["spec"]["clusterIP"], "\(name)")
        }
        func replicaSets(_ all: [String: JSON]) -> Int {
            all.values.count { $0["kind"] == "ReplicaSet" }
        }
        #expect(replicaSets(after) == replicaSets(before) + 2)
    }
}
