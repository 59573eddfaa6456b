// The kinds come with their views.
@_exported public import ModelTypes
