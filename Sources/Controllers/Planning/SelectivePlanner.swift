internal import ResourceModel

/// A planner that reads few of the Secrets or ConfigMaps. Of the others its cache has the ownership alone.
package protocol SelectivePlanner: Planner {
    /// Asked of each Secret and ConfigMap.
    func readsContent(of object: Resource) -> Bool
}
