// Programs that use the libraries get `JSON` by importing this module.
@_exported public import JSONModel
