// These two are modules of their own only so that the generated views need not be optimised.
@_exported public import KeelsonObjectModel
@_exported public import KeelsonTypes
