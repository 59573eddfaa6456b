/// The help of the commands whose flags ArgumentParser does not read.
enum ServerHelp {
    static let text: String = """
        Run the store, API server, controllers and node agent in the foreground.

        Usage: keelson server [FLAGS]

        \(ServerFlag.sections.map { "\($0.title):\n" + ServerFlag.help(of: $0.flags) }.joined(separator: "\n\n"))
          All other flags of "keelson store --help" apply as well.

        Example:
          keelson server --data-dir /var/lib/keelson/server --runtime containerd
          kubectl --kubeconfig /var/lib/keelson/server/kubeconfig get nodes
        """

    static let agent: String = """
        Run a worker node of a cluster in the foreground.

        Usage: keelson agent --join URL --token TOKEN [FLAGS]

        \(ServerFlag.help(of: ServerFlag.agent))

        The Node flags of "keelson server --help" apply as well, and --node-ip and --resolv-conf.

        Example:
          keelson token create --role agent    # on a server; prints the command for this machine
          keelson agent --join https://10.0.0.1:6443 --token TOKEN --runtime containerd
        """

    static let up: String = """
        Start a cluster on this machine, in the background.

        Usage: keelson up [--data-dir DIR] [FLAGS OF keelson server]

        It runs containers with containerd where it can (root, containerd, runc, CNI plugins and
        nftables). Otherwise it uses the process runtime, and says why.

        These defaults differ from those of "keelson server":
          --data-dir DIR               ~/.keelson/server; the log is DIR/server.log
          --backup-dir DIR             The data directory's path followed by -backups
          --pods-on-exit keep|stop     stop

        Example:
          keelson up
          keelson create deployment nginx --image=nginx
          keelson down
        """
}
