// The views are part of the released interface of Planning.
@_exported public import Objects
