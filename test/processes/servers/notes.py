"""Stores each note in SQLite, and responds after its commit."""
import os
import sqlite3
from http.server import BaseHTTPRequestHandler, HTTPServer

db = sqlite3.connect(os.environ["DATA"] + "/notes.db")
db.executescript(os.environ["PRAGMAS"] + "; create table if not exists notes (id text)")
os.sync()


class Notes(BaseHTTPRequestHandler):
    def do_POST(self):
        note = self.rfile.read(int(self.headers["Content-Length"])).decode()
        with db:
            db.execute("insert into notes values (?)", [note])
        self.send_response(204)
        self.end_headers()


HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Notes).serve_forever()
