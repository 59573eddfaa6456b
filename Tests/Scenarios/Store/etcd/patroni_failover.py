"""Patroni runs a PostgreSQL primary and a replica on three members with authentication."""

import json
import os
import pwd
import shutil
import signal
import unittest

from stores import Case, free_port, run, until

TOOLS = os.path.realpath(os.environ["TOOLS"])


class Node:
    def __init__(self, case, name, members):
        self.port, self.home = free_port(), f"{case.root}/{name}"
        os.mkdir(self.home)
        api, address = f"127.0.0.1:{free_port()}", f"127.0.0.1:{self.port}"
        settings = case.write(name + ".yml", json.dumps({
            "scope": "demo", "name": name, "restapi": {"listen": api, "connect_address": api},
            "etcd3": {"hosts": [f"127.0.0.1:{member.port}" for member in members],
                      "username": "patroni", "password": "pass"},
            "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 2, "retry_timeout": 8}, "initdb": ["no-sync"]},
            "watchdog": {"mode": "off"},
            "postgresql": {
                "listen": address, "connect_address": address, "data_dir": self.home + "/data",
                "bin_dir": TOOLS + "/postgresql/bin", "pgpass": self.home + "/pgpass",
                "parameters": {"unix_socket_directories": self.home, "shared_buffers": "16MB"},
                "pg_hba": ["host all all 127.0.0.1/32 trust", "host replication all 127.0.0.1/32 trust"],
                "authentication": {"superuser": {"username": "postgres", "password": "a"},
                                   "replication": {"username": "replicator", "password": "b"}}}}))
        # PostgreSQL refuses to run as root.
        account = {}
        if os.geteuid() == 0:
            nobody = pwd.getpwnam("nobody")
            account = {"user": nobody.pw_uid, "group": nobody.pw_gid}
            shutil.chown(self.home, **account)
        self.process = case.spawn(
            name, ["/usr/bin/python3", "-B", "-m", "patroni", settings], cwd=self.home,
            env={"PYTHONPATH": TOOLS + "/patroni", "PATH": "/usr/bin:/bin", "HOME": self.home}, **account)
        case.addCleanup(self.crash)

    def sql(self, statement):
        code, text = run(TOOLS + "/postgresql/bin/psql", "-h", "127.0.0.1", "-p", str(self.port),
                         "-U", "postgres", "-Atc", statement)
        return text if code == 0 else None

    def crash(self):
        """Ends Patroni without a word to the store, so that its lease must expire."""
        self.process.crash()
        try:
            with open(self.home + "/data/postmaster.pid") as file:
                os.kill(int(file.readline()), signal.SIGQUIT)
            until("PostgreSQL to stop", lambda: not os.path.exists(file.name))
        except (FileNotFoundError, ProcessLookupError):
            pass


class Patroni(Case):
    def test_failover(self):
        os.chmod(self.root, 0o755)
        members = [member.launch("--bcrypt-cost=4") for member in self.members(3)]
        for member in members:
            member.ready()
        for words in ["user add root:secret", "user grant-role root root", "user add patroni:pass",
                      "role add patroni", "role grant-permission patroni readwrite /service/ --prefix",
                      "user grant-role patroni patroni", "auth enable"]:
            members[0].must(*words.split())
        first = Node(self, "first", members)
        until("a primary", lambda: first.sql("create table t as select 42 as answer"))
        second = Node(self, "second", members)
        until("a replica", lambda: second.sql("select answer, pg_is_in_recovery() from t") == "42|t")
        members[0].kill()
        first.crash()
        until("the failover", lambda: second.sql("insert into t values (43)"))
        self.assertEqual(second.sql("select sum(answer) from t"), "85")
        leader = members[1].must("--user=patroni:pass", "get", "/service/demo/leader", "--print-value-only")
        self.assertEqual(leader, "second")


unittest.main()
