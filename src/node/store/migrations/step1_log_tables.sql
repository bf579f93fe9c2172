-- The tables of the log and of the soft state.
--
-- - `meta`: the store's own origin, and the identity of the log's file.
-- - `origins`, `rooms`: a number for each origin (`oid`) and for each room (`rid`). The other tables use these numbers
--   instead of names.
-- - `directs`: the direct conversations of each user.
-- - `events`: every event. `target` is the id of the message that the event changes or replies to. For a topic,
--   `target` is `/` followed by the room's name.
-- - `timeline`: the position (`ts`, `oid`, `seq`) of each message in a room, in order of time. `late` marks messages
--   that arrived more than 5 s after their timestamp, when the room already had newer messages.
-- - `identity`: the position of each message, by the author's id and the nonce. The newest messages may be missing:
--   those whose `seq` is greater than `origins.identified` (see the module `message_id_index`).
-- - `updates`: the position of each edit, deletion, reaction and topic, by the user's id and the nonce.
-- - `changed`: for each message with updates, the position of the latest edit, whether the message is deleted, and the
--   position of its last update. A row can exist before the message itself arrives.
-- - `reactions`: for each message, emoji and user, the user's last reaction. `active` is 0 if the user has removed the
--   reaction.
-- - `topics`: the position of each room's current topic.
-- - `soft_*`: rooms, names and read markers, which nodes exchange outside the log. Each time a row changes, the store
--   gives it the next number `rev`, so that other nodes can request the changes since their last request.
CREATE TABLE IF NOT EXISTS meta (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS origins (oid INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE,
  identified INTEGER NOT NULL DEFAULT 0);
CREATE TABLE IF NOT EXISTS rooms (rid INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE);
CREATE TABLE IF NOT EXISTS directs (uid TEXT NOT NULL, rid INTEGER NOT NULL, PRIMARY KEY (uid, rid)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS events (
  oid INTEGER NOT NULL, seq INTEGER NOT NULL, ts INTEGER NOT NULL, rid INTEGER NOT NULL,
  uid TEXT NOT NULL, name TEXT NOT NULL, nonce TEXT NOT NULL,
  kind INTEGER NOT NULL, target TEXT, text TEXT, active INTEGER,
  PRIMARY KEY (oid, seq)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS events_by_room ON events (rid, oid, seq, kind);
CREATE TABLE IF NOT EXISTS timeline (
  rid INTEGER NOT NULL, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL,
  late INTEGER NOT NULL,
  PRIMARY KEY (rid, ts, oid, seq)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS identity (
  uid TEXT NOT NULL, nonce TEXT NOT NULL,
  rid INTEGER NOT NULL, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL,
  PRIMARY KEY (uid, nonce)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS updates (
  uid TEXT NOT NULL, nonce TEXT NOT NULL,
  ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL, target TEXT NOT NULL,
  PRIMARY KEY (uid, nonce)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS updates_by_target ON updates (target);
CREATE TABLE IF NOT EXISTS changed (
  uid TEXT NOT NULL, nonce TEXT NOT NULL,
  edit_ts INTEGER, edit_oid INTEGER, edit_seq INTEGER, deleted INTEGER NOT NULL,
  last_ts INTEGER NOT NULL, last_oid INTEGER NOT NULL, last_seq INTEGER NOT NULL,
  PRIMARY KEY (uid, nonce)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS reactions (
  uid TEXT NOT NULL, nonce TEXT NOT NULL, emoji TEXT NOT NULL, by TEXT NOT NULL,
  name TEXT NOT NULL, active INTEGER NOT NULL,
  ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL,
  PRIMARY KEY (uid, nonce, emoji, by)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS topics (
  rid INTEGER PRIMARY KEY, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS soft_rooms (rid INTEGER PRIMARY KEY, rev INTEGER NOT NULL UNIQUE);
CREATE TABLE IF NOT EXISTS soft_users (
  uid TEXT PRIMARY KEY, name TEXT NOT NULL, key TEXT NOT NULL,
  claimed_at INTEGER NOT NULL, last_seen INTEGER NOT NULL, rev INTEGER NOT NULL UNIQUE) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS soft_users_by_key ON soft_users (key);
CREATE TABLE IF NOT EXISTS soft_reads (
  uid TEXT NOT NULL, rid INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL,
  rev INTEGER NOT NULL UNIQUE,
  PRIMARY KEY (uid, rid, oid)) WITHOUT ROWID;
