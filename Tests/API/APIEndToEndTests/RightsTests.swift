import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// People with certificates, and what roles let them do.
@Suite(.ownThreads) struct RightsTests {
    /// The commands of docs/guides/USERS.md that give a person rights.
    private static func commands(in folder: String) throws -> String {
        let text = try String(
            contentsOfFile: Programs.root + "/docs/guides/USERS.md", encoding: .utf8)
        let block = try #require(text.firstMatch(of: #/\n```sh person\n((?s).*?\n)```\n/#)?.1)
        return "cd \(folder)\n\(block)"
    }

    @Test func `a person with a certificate may do what a binding says`() throws {
        let plane = try ControlPlane()
        let folder = plane.scratch.path
        let made = try plane.shell("set -e\n" + Self.commands(in: folder))
        #expect(made.exitCode == 0, "\(made.output)")
        #expect(made.output.contains("secrets"), "\(made.output)")

        func jane(_ command: String, _ said: String, isAllowed: Bool = true) throws {
            let answer = try plane.shell("kubectl --kubeconfig=../jane.config " + command)
            #expect(answer.output.contains(said), "$ \(command)\n\(answer.output)")
            #expect((answer.exitCode == 0) == isAllowed, "$ \(command)\n\(answer.output)")
        }
        try jane("auth whoami", "[developers system:authenticated]")
        try jane("create configmap mine --from-literal=a=b", "configmap/mine created")
        try jane("get configmaps", "mine")
        try jane("delete configmap mine", "deleted")
        try jane("auth can-i delete deployments", "yes")
        try jane("auth can-i get nodes", "no", isAllowed: false)
        try jane(
            "get pods --namespace=kube-system",
            "pods is forbidden: User \"jane\" cannot list resource \"pods\" in API group \"\" "
                + "in the namespace \"kube-system\"", isAllowed: false)
        try jane(
            "create rolebinding more --clusterrole=admin --user=jane",
            "cannot create resource \"rolebindings\"", isAllowed: false)

        // The administrator in the place of others.
        for (user, answer) in [("joe --as-group=developers", "yes"), ("joe", "no")] {
            let asked = try plane.shell("kubectl auth can-i create pods --as=\(user)")
            #expect(asked.output == answer + "\n")
        }

        try plane("delete", "rolebinding", "developers")
        try jane("get configmaps", "is forbidden", isAllowed: false)
    }

    @Test func `a program has the rights of the account whose token it shows`() throws {
        let plane = try ControlPlane()
        try plane("create", "serviceaccount", "robot")
        try plane(
            "create", "rolebinding", "robots", "--clusterrole=view",
            "--serviceaccount=default:robot")
        let asRobot = """
            token=$(kubectl create token robot) && kubectl --kubeconfig=/dev/null \
                --certificate-authority='\(plane.certificateAuthority)' \
                --server='\(plane.address)' --token="$token"
            """
        for (command, said) in [
            ("auth whoami", "system:serviceaccount:default:robot"),
            ("get configmaps", "No resources found"),
            ("get secrets", "\"system:serviceaccount:default:robot\" cannot list resource"),
        ] {
            let answer = try plane.shell("\(asRobot) \(command)")
            #expect(answer.output.contains(said), "$ \(command)\n\(answer.output)")
        }
    }
}
