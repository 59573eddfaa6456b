"""etcd's gRPC API with the dictionaries of its JSON gateway, through grpcio.

Written from etcd's message definitions, and shares nothing with Keelson's own coding.
"""

import base64

import grpc

# Fields from number 1 on. Types: i integer, f bool, b bytes, s string, A|B an enum, or a message;
# * marks a repeated field.
SCHEMA = {
    "None": "", "Done": "header:Header", "Header": "cluster_id:i member_id:i revision:i raft_term:i",
    "KV": "key:b create_revision:i mod_revision:i version:i value:b lease:i",
    "Range": "key:b range_end:b limit:i revision:i sort_order:NONE|ASCEND|DESCEND "
             "sort_target:KEY|VERSION|CREATE|MOD|VALUE serializable:f keys_only:f count_only:f "
             "min_mod_revision:i max_mod_revision:i min_create_revision:i max_create_revision:i",
    "Ranged": "header:Header kvs:*KV more:f count:i",
    "Put": "key:b value:b lease:i prev_kv:f ignore_value:f ignore_lease:f",
    "Stored": "header:Header prev_kv:KV",
    "Delete": "key:b range_end:b prev_kv:f", "Deleted": "header:Header deleted:i prev_kvs:*KV",
    "Compare": "result:EQUAL|GREATER|LESS|NOT_EQUAL target:VERSION|CREATE|MOD|VALUE|LEASE key:b "
               "version:i create_revision:i mod_revision:i value:b lease:i range_end:b:64",
    "Op": "request_range:Range request_put:Put request_delete_range:Delete request_txn:Txn",
    "Result": "response_range:Ranged response_put:Stored response_delete_range:Deleted response_txn:Ran",
    "Txn": "compare:*Compare success:*Op failure:*Op", "Ran": "header:Header succeeded:f responses:*Result",
    "Compact": "revision:i physical:f", "Lease": "ID:i",
    "Grant": "TTL:i ID:i", "Granted": "header:Header ID:i TTL:i error:s",
    "Login": "name:s password:s", "Token": "header:Header token:s", "Name": "name:s", "Role": "role:s",
    "GrantRole": "user:s role:s", "RevokeRole": "name:s role:s",
    "Perm": "permType:READ|WRITE|READWRITE key:b range_end:b", "GrantPerm": "name:s perm:Perm",
    "RevokePerm": "role:s key:b range_end:b", "Perms": "header:Header perm:*Perm",
    "Roles": "header:Header roles:*s", "Users": "header:Header users:*s",
}
METHODS = {
    "kv/range": "KV/Range Range Ranged", "kv/put": "KV/Put Put Stored", "kv/txn": "KV/Txn Txn Ran",
    "kv/deleterange": "KV/DeleteRange Delete Deleted", "kv/compaction": "KV/Compact Compact Done",
    "lease/grant": "Lease/LeaseGrant Grant Granted", "lease/revoke": "Lease/LeaseRevoke Lease Done",
    "auth/enable": "Auth/AuthEnable None Done", "auth/authenticate": "Auth/Authenticate Login Token",
    "auth/user/add": "Auth/UserAdd Login Done", "auth/user/get": "Auth/UserGet Name Roles",
    "auth/user/list": "Auth/UserList None Users", "auth/user/grant": "Auth/UserGrantRole GrantRole Done",
    "auth/user/revoke": "Auth/UserRevokeRole RevokeRole Done", "auth/role/add": "Auth/RoleAdd Name Done",
    "auth/role/get": "Auth/RoleGet Role Perms", "auth/role/list": "Auth/RoleList None Roles",
    "auth/role/grant": "Auth/RoleGrantPermission GrantPerm Done",
    "auth/role/revoke": "Auth/RoleRevokePermission RevokePerm Done",
}


def schema(message):
    for number, field in enumerate(SCHEMA[message].split(), 1):
        name, kind, *given = field.split(":")
        yield int(given[0]) if given else number, name, kind.lstrip("*"), kind.startswith("*")


def number_bytes(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + number_bytes(number >> 7)


def varint(data, at):
    number = shift = 0
    while data[at] > 127:
        number, shift, at = number | (data[at] & 127) << shift, shift + 7, at + 1
    return number | data[at] << shift, at + 1


def fields(data):
    """The fields of a protobuf message, as lists by number."""
    found, at = {}, 0
    while at < len(data):
        tag, at = varint(data, at)
        value, at = varint(data, at)
        if tag & 7 == 2:
            value, at = data[at:at + value], at + value
        found.setdefault(tag >> 3, []).append(value)
    return found


def encode(message, values):
    data = b""
    for number, name, kind, is_repeated in schema(message):
        for value in values.get(name, []) if is_repeated else [values[name]] if name in values else []:
            if kind in ("i", "f") or "|" in kind:
                value = kind.split("|").index(value) if "|" in kind else int(value) % 2 ** 64
                data += number_bytes(number << 3) + number_bytes(value)
            else:
                value = (base64.b64decode(value) if kind == "b" else value.encode() if kind == "s"
                         else encode(kind, value))
                data += number_bytes(number << 3 | 2) + number_bytes(len(value)) + value
    return data


def decode(message, data):
    """A field that the schema lacks is kept under its number."""
    def convert(kind, value):
        if "|" in kind:
            return kind.split("|")[value]
        scalars = {"i": str, "f": bool, "s": bytes.decode, "b": lambda raw: base64.b64encode(raw).decode()}
        return scalars[kind](value) if kind in scalars else decode(kind, value)

    found = fields(data)
    for number, name, kind, is_repeated in schema(message):
        if values := [convert(kind, value) for value in found.pop(number, [])]:
            found[name] = values if is_repeated else values[-1]
    return found


class Channel:
    """Calls a store as `Store.call` does, but over gRPC."""

    def __init__(self, store):
        options = [("grpc.enable_http_proxy", 0), ("grpc.max_receive_message_length", -1)]
        self.channel = grpc.insecure_channel(f"127.0.0.1:{store.port}", options)
        store.case.addCleanup(self.channel.close)

    def call(self, path, body, token=None):
        method, request, response = METHODS[path].split()
        try:
            return decode(response, self.channel.unary_unary("/etcdserverpb." + method)(
                encode(request, body), timeout=120, metadata=[("token", token)] if token else []))
        except grpc.RpcError as error:
            return {"code": error.code().value[0], "message": error.details()}
