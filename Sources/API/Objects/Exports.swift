// These two are modules of their own only so that the generated views need not be optimised.
@_exported public import ObjectModel
@_exported public import Types
