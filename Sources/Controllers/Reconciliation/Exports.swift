// The library has released the clock as a part of this module.
@_exported public import struct APIClient.Clockwork
