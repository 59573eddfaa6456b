internal import Primitives
package import StoreModel

/// Wakes the housekeeper whenever a namespace or a CustomResourceDefinition has changed, by this
/// server or another one.
package struct DefinitionWatch: Sendable {
    let keys: RegistryKeys
    let client: any KeyValueClient
    let surroundings: ServerEnvironment
    let wake: AsyncStream<Void>.Continuation

    package init(
        keys: RegistryKeys, client: any KeyValueClient, surroundings: ServerEnvironment,
        wake: AsyncStream<Void>.Continuation
    ) {
        self.keys = keys
        self.client = client
        self.surroundings = surroundings
        self.wake = wake
    }

    /// Runs until its task is cancelled.
    package func run() async {
        while !Task.isCancelled {
            let watch = client.watch(WatchRequest(keys.range(namespace: nil)))
            do throws(KeyValueFailure) {
                // The first batch says that the watch is open: what is there is looked at then.
                while try await watch.next() != nil { wake.yield() }
            } catch {
                // It is opened anew below.
            }
            watch.close()
            // Cancelled while asleep: the loop ends.
            try? await surroundings.clock.sleep(for: CacheFeed.pause)
        }
    }
}
