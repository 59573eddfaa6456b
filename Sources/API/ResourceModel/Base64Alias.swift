public import Primitives

/// Part of this module's public API. The store needs it too, so it is defined in `Primitives`.
public typealias Base64 = Primitives.Base64
