/// What keeps a member running on its machine, first as etcd and then as the store. Each step can be repeated.
package protocol EtcdService {
    /// How long the store may take from `startStore` to opening its directory.
    var startTime: Duration { get }
    /// Whether `prepare` has run, so that there is something to roll back.
    var isPrepared: Bool { get }

    /// Whether it has stopped etcd for the store.
    var hasSwitched: Bool { get }
    /// Where the store's log is, as the object of "See".
    var storeLog: String { get }

    /// Checks that it runs etcd on the directory, and that the store can take etcd's settings.
    /// etcd is not disturbed. The migration holds the store's directory meanwhile.
    func prepare() async throws
    /// etcd stays stopped, also after a reboot. It may take some time to end.
    func stopEtcd() async throws
    func startStore() async throws
    /// The store stays stopped. It may take some time to end.
    func stopStore() async throws
    /// Undoes all other steps.
    func startEtcd() async throws
}
