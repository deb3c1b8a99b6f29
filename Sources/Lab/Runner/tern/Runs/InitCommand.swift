import ArgumentParser
import Clusters
import YAMLFiles

struct InitCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Print an experiment file, or the cluster file of a system, to start from.",
        example: "tern init app-failover > mine.yaml"
    )

    @Argument(
        help: "Shipped experiment to print; tern experiments lists them. By default, a small one."
    )
    var experiment: String?

    @Flag(help: "Print a cluster file with a small system and its client.")
    var system = false

    func validate() throws {
        if self.system, self.experiment != nil {
            throw ValidationError("give either an experiment or --system, not both")
        }
    }

    func run() throws {
        guard !self.system else { return print(Self.systemFile) }
        if let name = self.experiment { return print(try Self.copy(of: name), terminator: "") }
        print(
            """
            # Check this file with tern run FILE --dry-run.
            # tern schema experiment lists all keys.
            apiVersion: tern/v1
            kind: Experiment
            cluster: three  # a shipped cluster, or a path such as ./prod.yaml
            workload: {kind: register}  # or kubernetes, watch, lease, lock
            duration: 15s
            schedule:  # tern help faults lists them
              - {at: 2s, fault: "kill @leader", for: 3s}
              - {at: 8s, fault: "isolate @leader", for: 4s}
            # Linearizability and lost writes are always checked.
            # Limits depend on your election timeout:
            # expectations: {newLeaderWithin: 5s, writeOutage: 6s}
            """
        )
    }
}

extension InitCommand {
    /// A shipped experiment without the comments that fit only its own place and name.
    private static func copy(of name: String) throws -> String {
        try StrictYAML.text(ofFile: ExperimentCatalog.path(of: name))
            .replacing(/^# yaml-language-server:.*\n(#\n)?/, with: "")
            .replacing("#     tern run \(name)", with: "#     tern run FILE")
    }

    private static let systemFile = """
        # Run it with: tern run quick --cluster FILE
        # Then replace the server with your system, and adapt the client.
        apiVersion: tern/v1
        kind: Cluster
        name: mine
        system:
          name: toy
          services:
            - name: db  # its members are db1, db2 and so on
              members: 2  # this toy does not replicate, so its client uses only db1
              ready: {output: listening}  # or a command that must succeed
              role: [sh, -c, 'test {name} = db1 && echo leader || echo spare']  # needed for @leader
              command:
                - python3
                - -c
                - |
                  import os, sqlite3
                  from xmlrpc.server import SimpleXMLRPCServer

                  db = sqlite3.connect(os.environ["TERN_DATA_DIR"] + "/db", isolation_level=None)
                  db.execute("pragma synchronous = extra")
                  db.execute("create table if not exists t (key, value)")
                  server = SimpleXMLRPCServer((os.environ["TERN_ADDRESS"], 7000), logRequests=False)
                  server.socket.listen(64)
                  server.register_function(lambda sql, *args: [row[0] for row in db.execute(sql, args)], "query")
                  print("listening", flush=True)
                  server.serve_forever()
          client:
            - python3
            - -c
            - |
              import json, os, socket, sys
              from xmlrpc.client import ServerProxy, Transport

              leader = os.environ["TERN_ADDRESSES_DB"].split(",")[0]
              transport = Transport()
              transport.request = transport.single_request  # never repeat a write
              query = ServerProxy("http://" + leader + ":7000", transport).query
              newest = "select value from t where key = ?1 order by rowid desc limit 1"

              def perform(op, key=None, value=None, expected=None, **rest):
                  if op == "read":
                      return {"value": next(iter(query(newest, key)), None)}
                  if op == "list":
                      return {"values": query("select value from t where key = ?", key)}
                  if op == "cas":
                      sql = "insert into t select ?1, ?2 where (" + newest + ") = ?3 returning 1"
                      return {"matched": bool(query(sql, key, value, expected))}
                  if op in ("write", "add"):
                      query("insert into t values (?, ?)", key, value)
                  return {}

              for line in sys.stdin:
                  request = json.loads(line)
                  socket.setdefaulttimeout(request["timeout"])
                  try:
                      answer = {"outcome": "ok", **perform(**request)}
                  except ConnectionRefusedError as error:  # certainly not applied
                      answer = {"outcome": "fail", "error": str(error)}
                  except Exception as error:
                      answer = {"outcome": "unknown", "error": str(error)}
                  print(json.dumps({"id": request["id"], **answer}), flush=True)
        """
}
