// One import is enough for an operator.
@_exported public import APIClient
@_exported public import ClusterConnection
@_exported public import Logging
@_exported public import Objects
@_exported public import Operators
@_exported public import Planning
@_exported public import ResourceModel
