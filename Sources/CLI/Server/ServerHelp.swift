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

        An agent also takes --node-ip, --resolv-conf and the Node flags of "keelson server --help".

        Example:
          keelson token create --role agent    # on a server; prints the command for this machine
          keelson agent --join https://10.0.0.1:6443 --token TOKEN --runtime containerd
        """

    static let up: String = """
        Start a cluster on this machine, or join one.

        Usage: keelson up [--cluster NAME | --data-dir DIR] [FLAGS OF keelson server]
               keelson up --service [server|agent|store] [FLAGS OF THAT COMMAND]

        Pods run in containerd if you are root and have containerd, runc, CNI plugins and nftables.
        Otherwise a background server uses the process runtime, and the command prints the reason.
        A context is added to your kubeconfig, and becomes the current one if there is none.

        In the background, until "keelson down" or a reboot:
          --cluster NAME               Start another cluster on free ports, with the context NAME
          --data-dir DIR               Data directory, with server.log (default ~/.keelson/server)
          --backup-dir DIR             Backup directory (default: the data directory + -backups)
          --pods-on-exit keep|stop     What happens to pods when the server stops (default stop)

        As a systemd service, where Keelson is installed:
          --service [ROLE]             Enable and start the unit, and wait until its node is ready
                                       (default: the machine's role, or server). The unit remembers
                                       each flag until you give it again, except for actions such
                                       as --restore-from and --force-new-cluster
          --env NAME[=VALUE]           Save an environment variable; may be repeated. Proxy variables,
                                       and AWS_* for an s3:// location, are saved automatically
          --unset NAME                 Forget a flag or a variable; may be repeated
          --reset                      Forget all earlier flags
          --restart                    Restart the unit even if its flags are the same

        Example:
          keelson up
          keelson up --cluster test
          keelson up --service
          keelson up --service agent --join https://10.0.0.1:6443 --token TOKEN
        """
}
